using Masterplan.Operations.Workflows;
using Masterplan.Runtime.Definitions;
using Masterplan.Server.Elsa.Descriptors;
using Masterplan.Server.Elsa.Requests;

namespace Masterplan.Server.Elsa.Definitions;

/// <summary>The names that the designer writes into the box of a step which calls a workflow.</summary>
internal static class InnerSteps
{
    public static async Task<IResult> ReadAsync(
        string definitionId, IWorkflowDefinitions definitions, IActivityRegistry registry, CancellationToken token)
    {
        var drawings = await WithCalledAsync(definitionId, definitions, token);
        if (drawings.Count == 0)
            return Results.NotFound();

        // The six activities come first, however deep they are.
        var main =
            from step in drawings.SelectMany(steps => steps)
            let kind = registry.Find($"{step["type"]}")
            where kind is { Namespace: "Masterplan" } && Palette.Six.Contains(kind.Name)
            select (kind.TypeName, kind.DisplayName);
        var named = main.Distinct().ToList();
        var others =
            from step in drawings[0]
            where Operations.Runs.RunStep.IsStep($"{step["type"]}") || ClusterSteps.StartsWorkflow(step)
            where !named.Exists(kind => kind.TypeName == $"{step["type"]}")
            select StepNames.Of(step, registry);
        return ElsaJson.List([.. named.Select(kind => kind.DisplayName).Union(others)]);
    }

    /// <summary>The steps of the published workflow, then those of each workflow that it calls, the nearest first.</summary>
    private static async Task<List<List<JsonObject>>> WithCalledAsync(
        string first, IWorkflowDefinitions definitions, CancellationToken token)
    {
        var drawings = new List<List<JsonObject>>();
        var seen = new HashSet<string> { first };
        var pending = new Queue<string>(seen);
        while (pending.TryDequeue(out var id))
        {
            var workflow = await definitions.FindAsync(id, VersionOptions.Published, token);
            if (workflow is null)
                continue;

            var steps = DefinitionNodes.All(workflow.Document["root"]).ToList();
            drawings.Add(steps);
            var calls = steps.Select(step => DefinitionNodes.Literal(step["workflowDefinitionId"])).OfType<string>();
            foreach (var called in calls.Where(seen.Add))
                pending.Enqueue(called);
        }

        return drawings;
    }
}
