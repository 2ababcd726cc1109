using System.Net;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Exoscale;

namespace Masterplan.Activities.Nodes.Drains;

/// <summary>
/// The surge nodes for some drains. The shortage says why there are fewer than the spec asks for.
/// </summary>
internal sealed record SparePlan(IReadOnlyList<PlannedNode> Workers, string? Shortage = null)
{
    /// <summary>A node's name is also the value of a label.</summary>
    private const int LongestName = 63;

    public bool LacksQuota { get; private init; }

    public static async Task<SparePlan> ReadAsync(
        ClusterPlan plan,
        IReadOnlyCollection<string> drained,
        IEnumerable<LedgerEntry> held,
        Func<IExoscaleApi> cloud,
        CancellationToken cancellationToken)
    {
        if (Wanted(plan, drained).Count == 0)
            return new([]);

        var quotas = await cloud().Quotas.ListAsync(cancellationToken);
        var quota = quotas.FirstOrDefault(quota => quota.Resource == "instance");
        var existing = held
            .Where(entry => entry is { Kind: ResourceKinds.Instance, IsMade: true })
            .Select(entry => entry.Name)
            .ToList();

        return Of(plan, drained, existing, quota?.Free ?? long.MaxValue);
    }

    /// <summary>A surge node that an earlier run has left needs no more quota.</summary>
    public static SparePlan Of(
        ClusterPlan plan,
        IReadOnlyCollection<string> drained,
        IReadOnlyCollection<string> existing,
        long quota)
    {
        var wanted = Wanted(plan, drained);
        var named = wanted.FindAll(spare => spare.Name.Length <= LongestName);
        var addressed = named.Take((int)Math.Min(FreeSubnets(plan), named.Count)).ToList();
        var missing = addressed.Where(spare => !existing.Contains(spare.Name));
        var refused = missing.Skip((int)Math.Min(quota, addressed.Count)).ToList();
        var granted = addressed.Except(refused).ToList();
        if (granted.Count == wanted.Count)
            return new(granted);

        var cause = $"a node's name may have {LongestName} characters";
        if (refused.Count > 0)
            cause = "the account's quota of instances allows no more";
        else if (addressed.Count < named.Count)
            cause = "network.podCidr has no more /24 networks";

        var shortage = $"Only {granted.Count} of the {wanted.Count} surge nodes start, because {cause}.";
        return new(granted, $"maintenance.maxSurge: {shortage}") { LacksQuota = refused.Count > 0 };
    }

    private static long FreeSubnets(ClusterPlan plan)
    {
        var prefix = IPNetwork.Parse(plan.Spec.Network.PodCidr).PrefixLength;
        var subnets = 1L << Math.Max(0, 24 - prefix);
        return subnets - plan.AllNodes.Count();
    }

    /// <summary>Every pool gets its first one before any gets a second.</summary>
    private static List<PlannedNode> Wanted(ClusterPlan plan, IReadOnlyCollection<string> drained) =>
    [
        .. from pool in plan.Workers
            .Where(worker => drained.Contains(worker.Name))
            .CountBy(worker => worker.PoolName)
           from number in Enumerable.Range(1, Math.Min(pool.Value, plan.Spec.Maintenance.MaxSurge))
           orderby number
           select plan.Spare(pool.Key, number),
    ];
}
