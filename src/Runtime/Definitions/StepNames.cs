using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Runtime.Definitions;

/// <summary>Names the steps in a definition's JSON as the designer does.</summary>
public static class StepNames
{
    /// <summary>The display text, else the name, else the palette's name if a registry is given, else the id.</summary>
    public static string Of(JsonObject step, IActivityRegistry? registry = null) =>
        DrawnStep.GivenNameOf(step) ?? registry?.Find($"{step["type"]}")?.DisplayName ?? $"{step["id"]}";

    public static DefinitionFault FaultOf(JsonObject step, string reason, IActivityRegistry registry)
    {
        var path = ActivityPath.Of(step);
        return new(path, reason) { Step = FindStep(path, step.Root.AsObject(), registry) };
    }

    /// <summary>Adds to each fault the innermost step at its path.</summary>
    internal static List<DefinitionFault> Locate(IEnumerable<DefinitionFault> faults, JsonObject document, IActivityRegistry registry) =>
        [.. faults.Select(fault => fault with { Step = FindStep(fault.Path, document, registry) })];

    private static FaultyStep? FindStep(string path, JsonObject document, IActivityRegistry registry)
    {
        var way = new WorkflowDrawing(document).Steps.Where(step => IsBelow(step.Node.GetPath())).ToList();
        if (way.FindLast(step => !IsCanvas(step)) is not { } found)
            return null;

        var input = registry.Find(found.Type)?.Inputs.FirstOrDefault(one => IsBelow($"{found.Node.GetPath()}.{one.JsonName}"));
        return new(Of(found.Node, registry), input?.DisplayName, way.ConvertAll(step => step.Id));

        bool IsBelow(string owner) => $"$.{path}.".StartsWith($"{owner}.", StringComparison.Ordinal);
    }

    /// <summary>The root and the bodies of steps have no box of their own.</summary>
    private static bool IsCanvas(DrawnStep step) =>
        step.Type is "Elsa.Flowchart" or "Elsa.Sequence" && step.Node.Parent is not JsonArray;
}

/// <summary>The ids lead from the root to the step. The input is null if the fault is not in one.</summary>
public sealed record FaultyStep(string Name, string? Input, IReadOnlyList<string> Ids);
