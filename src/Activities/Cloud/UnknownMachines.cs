using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Exoscale.Instances;

namespace Masterplan.Activities.Cloud;

/// <summary>After the restore of an older database, the ledger may lack machines that have the cluster's label.</summary>
internal static class UnknownMachines
{
    public static IReadOnlyList<string> Of(ClusterPlan plan, IEnumerable<LedgerEntry> held, IEnumerable<Instance> instances)
    {
        // A machine that is being created has no id in the ledger yet.
        var known = held.Select(entry => entry.ResourceId ?? entry.Name).ToHashSet(StringComparer.Ordinal);
        return [.. instances
            .Where(instance => !instance.IsLeaving && Labels.Belongs(instance.Labels, plan.Name) && !known.Contains(instance.Id.ToString())
                && !known.Contains(instance.Name))
            .Select(instance => $"Instance '{instance.Name}' ({instance.Id}) belongs to the cluster, but this data folder does not know "
                + $"it. {Adopt(plan, instance.Name)}.")];
    }

    private static string Adopt(ClusterPlan plan, string name)
    {
        if (plan.AllNodes.Any(node => node.Name == name))
            return $"`masterplan bootstrap {plan.Name}` adopts it";
        if (plan.WorkerCalled(name) is { } worker
            && plan.Spec.PoolsOfWorkers().First(pool => pool.Name == worker.Pool).Pool.Skip is var skip && !skip.Contains(worker.Number))
            return $"`masterplan worker-add {plan.Name} {(worker.Pool == ClusterPlan.Word(NodeRole.Worker) ? ""
                : $"--pool {worker.Pool} ")}--workers {worker.Number - skip.Count(number => number < worker.Number)}` adopts it";
        return $"Without the label {Labels.Cluster} it no longer counts as the cluster's";
    }
}
