using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Runtime.Definitions;

/// <summary>Faults that prevent publishing. Unlike those of the reader, they never keep a stored version from opening or running.</summary>
internal static class PublishingChecks
{
    public static List<DefinitionFault> Faults(JsonObject document, WorkflowGraph graph, DefinitionReader reader)
    {
        List<DefinitionFault> oversized = [.. DefinitionSizes.OfTexts(document), .. DefinitionSizes.OfSteps(graph)];
        if (oversized.Count > 0)
            return oversized;

        var options = reader.Options;
        var drawing = new WorkflowDrawing(document);
        var kinds = graph.OwnNodes.DistinctBy(node => node.Activity.Id).ToDictionary(node => node.Activity.Id, node => node.Descriptor);
        var faults = AmbiguousDurations.In(drawing, kinds).ToList();
        faults.AddRange(new UnknownVariables(drawing).Faults);

        faults.AddRange(
            from fault in options.DocumentCheck?.Invoke(document, kinds) ?? []
            select new DefinitionFault(ActivityPath.Of(fault.Step), fault.Reason));
        faults.AddRange(
            from callCheck in options.CallChecks
            from fault in callCheck(document, reader.Workflows.FindCalled)
            select new DefinitionFault(ActivityPath.Of(fault.Step), fault.Reason));
        faults.AddRange(
            from step in graph.OwnNodes.Select(node => node.Activity).OfType<IChecksPublishing>()
            from fault in step.FindFaults()
            select new DefinitionFault(ActivityPath.Of(document, fault.ActivityId), fault.Reason));
        faults.AddRange(
            from fault in new OutputReferences(drawing, graph).Faults()
            select new DefinitionFault(ActivityPath.Of(document, fault.ActivityId), fault.Reason));

        // Such a workflow sees the inputs of the one that embeds it, and is checked there.
        if (options.PublishingCheck is not { } check || WorkflowActivityDescriptor.IsUsable(document))
            return faults;
        var inputs = graph.Workflow.Inputs.Select(input => input.Name).ToList();
        foreach (var own in graph.OwnNodes)
        {
            foreach (var node in WithEmbedded(own))
            {
                if (check(node.Activity, node.ShownName, inputs.Concat(SuppliedTo(node))) is { } reason)
                    faults.Add(new(ActivityPath.Of(document, own.Activity.Id), reason));
            }
        }

        return faults;
    }

    public static string? StepThatNeedsInput(WorkflowGraph graph, StepCheck? check) => graph.OwnNodes
        .SelectMany(WithEmbedded)
        .Where(node => check?.Invoke(node.Activity, node.ShownName, SuppliedTo(node)) is not null)
        .Select(node => node.ShownName)
        .FirstOrDefault();

    private static IEnumerable<string> SuppliedTo(ActivityNode node) =>
        node.Descriptor.Inputs.Select(input => input.Name).Where(node.IsSupplied);

    private static IEnumerable<ActivityNode> WithEmbedded(ActivityNode node) =>
        node.Activity is WorkflowDefinitionActivity ? WorkflowGraph.Below(node).SelectMany(WithEmbedded) : [node];
}

/// <summary>An activity that knows further reasons against publishing it, or the activities in it.</summary>
internal interface IChecksPublishing
{
    IEnumerable<(string ActivityId, string Reason)> FindFaults();
}
