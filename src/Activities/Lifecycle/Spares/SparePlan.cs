using System.Net;

namespace Masterplan.Activities.Lifecycle.Spares;

/// <summary>The spare workers for some drains. The shortage says why there are fewer than wanted.</summary>
internal sealed record SparePlan(IReadOnlyList<PlannedNode> Workers, string? Shortage = null)
{
    /// <summary>A node's name is also the value of a label.</summary>
    private const int LongestName = 63;

    /// <summary>A machine of the new kind must work before an old one is deleted.</summary>
    public static int SurgeOfReplacements(ClusterPlan plan) => Math.Max(1, plan.Spec.Maintenance.MaxSurge);

    /// <summary>The surge is the most that a pool gets.</summary>
    public static async Task<SparePlan> ReadAsync(ClusterPlan plan, IReadOnlyCollection<string> drained, int surge,
        IEnumerable<LedgerEntry> held, Func<IExoscaleApi> cloud, CancellationToken cancellationToken)
    {
        if (Wanted(plan, drained, surge).Count == 0)
            return new([]);
        var quota = (await cloud().Quotas.ListAsync(cancellationToken)).FirstOrDefault(quota => quota.Resource == "instance");
        var existing = held.Where(entry => entry is { Kind: ResourceKinds.Instance, IsMade: true }).Select(entry => entry.Name).ToList();
        return Of(plan, drained, surge, existing, quota?.Free ?? long.MaxValue);
    }

    /// <summary>A spare worker that an earlier run has left needs no more quota.</summary>
    public static SparePlan Of(
        ClusterPlan plan, IReadOnlyCollection<string> drained, int surge, IReadOnlyCollection<string> existing, long quota)
    {
        var wanted = Wanted(plan, drained, surge);
        var subnets = (1L << Math.Max(0, 24 - IPNetwork.Parse(plan.Spec.Network.PodCidr).PrefixLength)) - plan.AllNodes.Count();
        var named = wanted.FindAll(spare => spare.Name.Length <= LongestName);
        var addressed = named.Take((int)Math.Min(subnets, named.Count)).ToList();
        var refused = addressed.Where(spare => !existing.Contains(spare.Name)).Skip((int)Math.Min(quota, addressed.Count)).ToList();
        var granted = addressed.Except(refused).ToList();
        if (granted.Count == wanted.Count)
            return new(granted);

        var cause = $"a node's name may have {LongestName} characters";
        if (refused.Count > 0)
            cause = "the account's quota of instances allows no more";
        else if (addressed.Count < named.Count)
            cause = "network.podCidr has no more /24 networks";
        return new(granted, $"Only {granted.Count} of the {wanted.Count} spare workers start, because {cause}.");
    }

    /// <summary>Every pool gets its first one before any gets a second.</summary>
    private static List<PlannedNode> Wanted(ClusterPlan plan, IReadOnlyCollection<string> drained, int surge) =>
    [
        .. from pool in plan.Workers.Where(worker => drained.Contains(worker.Name)).CountBy(worker => worker.PoolName)
           from number in Enumerable.Range(1, Math.Min(pool.Value, surge))
           orderby number
           select plan.Spare(pool.Key, number),
    ];
}
