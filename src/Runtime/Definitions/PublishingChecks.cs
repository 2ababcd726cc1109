using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;

namespace Masterplan.Runtime.Definitions;

/// <summary>Faults that prevent publishing. Unlike those of the reader, they never keep a stored version from opening or running.</summary>
internal static class PublishingChecks
{
    public static List<DefinitionFault> Faults(JsonObject document, WorkflowGraph graph, RuntimeOptions options)
    {
        var faults = AmbiguousDurations.In(document["root"]).ToList();
        faults.AddRange(
            from node in graph.OwnNodes
            from reason in options.DocumentCheck?.Invoke(document, node.Activity.Id, node.Descriptor) ?? []
            select new DefinitionFault(ActivityPath.Of(document, node.Activity.Id), reason));

        // Such a workflow sees the inputs of the one that embeds it, and is checked there.
        if (options.PublishingCheck is not { } check || WorkflowActivityDescriptor.IsUsable(document))
            return faults;
        var inputs = graph.Workflow.Inputs.Select(input => input.Name).ToList();
        foreach (var own in graph.OwnNodes)
        {
            foreach (var node in WithEmbedded(own))
            {
                if (check(node.Activity, NameOf(node), inputs.Concat(SuppliedTo(node))) is { } reason)
                    faults.Add(new(ActivityPath.Of(document, own.Activity.Id), reason));
            }
        }

        return faults;
    }

    public static string? StepThatNeedsInput(WorkflowGraph graph, StepCheck? check) => graph.OwnNodes
        .SelectMany(WithEmbedded)
        .Where(node => check?.Invoke(node.Activity, NameOf(node), SuppliedTo(node)) is not null)
        .Select(NameOf)
        .FirstOrDefault();

    private static IEnumerable<string> SuppliedTo(ActivityNode node) =>
        node.Descriptor.Inputs.Select(input => input.Name).Where(node.IsSupplied);

    private static IEnumerable<ActivityNode> WithEmbedded(ActivityNode node) =>
        node.Activity is WorkflowDefinitionActivity ? WorkflowGraph.Below(node).SelectMany(WithEmbedded) : [node];

    /// <summary>As the designer shows it.</summary>
    private static string NameOf(ActivityNode node)
    {
        if (node.Activity.Metadata.TryGetValue("displayText", out var text) && text is string { Length: > 0 } shown)
            return shown;
        return node.Activity.Name is { Length: > 0 } name ? name : node.Descriptor.DisplayName;
    }
}
