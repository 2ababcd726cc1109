using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Drains;
using Masterplan.Operations.Workflows;
using Masterplan.Runtime.Authoring.Verdicts;
using Masterplan.Runtime.Definitions;

namespace Masterplan.Server.Elsa.Definitions.Warnings;

/// <summary>Finds written names that are probably mistakes, although a start does not refuse them.</summary>
internal static class NameWarnings
{
    /// <summary>A workflow that cordons one node and uncordons another leaves the first without pods.</summary>
    public static IEnumerable<StepWarning> OfCordons(WorkflowDrawing drawing)
    {
        var cordoned = NodesOf(drawing, typeof(CordonNode), typeof(DrainNode));
        var uncordoned = NodesOf(drawing, typeof(UncordonNode));
        if (uncordoned.Count == 0 || uncordoned.Exists(one => one.Node is null))
            return [];

        return
            from one in cordoned
            where one.Node is not null && !uncordoned.Exists(other => AreSame(one.Node, other.Node!))
            select new StepWarning(one.Step.Id, $"The step '{one.Step.Name}' cordons node '{one.Node}', but no step uncordons that node.");
    }

    /// <summary>A step without a cluster may run on any, so one cluster with that pool or node is enough.</summary>
    public static IEnumerable<StepWarning> OfPools(WorkflowDrawing drawing, IReadOnlyList<ClusterRow> clusters)
    {
        if (drawing.Steps.Any(step => WrittenNames.MayStoreSpec(step.Node)))
            yield break;

        foreach (var step in drawing.Steps.Where(step => ClusterSteps.TypeOf(step.Node) is not null && HasName(step.Node)))
        {
            var cluster = WrittenNames.Written(step.Node["cluster"]);
            var specs = clusters.Where(one => cluster is null || one.Name == cluster).Select(one => one.ReadSpec().LastKnown);
            var plans = specs.OfType<ClusterSpec>().Select(spec => new ClusterPlan(spec)).ToList();
            if (plans.Count == 0)
                continue;

            var pools = plans.SelectMany(WrittenNames.PoolsOf).Distinct().ToList();
            if (WrittenNames.Written(step.Node["pool"]) is { } pool && !pools.Contains(pool))
                yield return new(
                    step.Id,
                    $"The step '{step.Name}' names pool '{pool}', which does not exist. Known: {string.Join(", ", pools)}.");

            var node = cluster is null ? WrittenNames.Written(step.Node["node"]) : null;
            if (node is not null && !plans.Exists(plan => WrittenNames.FitsPool(node, plan)))
                yield return new(step.Id, $"The step '{step.Name}' names node '{node}', which none of your clusters can have.");
        }
    }

    private static bool HasName(JsonObject step) => (WrittenNames.Written(step["pool"]) ?? WrittenNames.Written(step["node"])) is not null;

    private static List<(DrawnStep Step, string? Node)> NodesOf(WorkflowDrawing drawing, params Type[] types) =>
    [
        .. from step in drawing.Steps
           where types.Contains(ClusterSteps.TypeOf(step.Node))
           select (step, WrittenNames.Written(step.Node["node"])),
    ];

    /// <summary>A name may lack its cluster, as worker-1.</summary>
    private static bool AreSame(string one, string other) =>
        $"-{one}".EndsWith($"-{other}", StringComparison.Ordinal) || $"-{other}".EndsWith($"-{one}", StringComparison.Ordinal);
}
