using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Health;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Upgrades.Patches;

/// <summary>Checks and watches the cluster that kubernetes.autoUpgradeFollows names.</summary>
internal static class PatchLeader
{
    private const string Field = "kubernetes.autoUpgradeFollows";

    public static string CauseOf(string follower) => $"patch/{follower}/leader";

    /// <summary>A leader that was torn down since must not block other changes of the spec.</summary>
    public static async Task CheckAsync(
        ClusterRegistry registry, ClusterSpec spec, ClusterSpec? current, CancellationToken cancellationToken)
    {
        var leader = spec.Kubernetes.AutoUpgradeFollows;
        if (leader.Length == 0 || leader == current?.Kubernetes.AutoUpgradeFollows)
            return;

        var clusters = await registry.ListAsync(cancellationToken);
        var leaders = clusters.ToDictionary(row => row.Name, row => row.ReadSpec().LastKnown?.Kubernetes.AutoUpgradeFollows);
        if (FaultOf(spec.Name, leader, leaders) is { } fault)
            throw new ConfigurationException($"The spec of cluster '{spec.Name}'", Field, fault);
    }

    public static string? FaultOf(string follower, string leader, IReadOnlyDictionary<string, string?> leaders)
    {
        List<string> chain = [follower];
        for (var next = leader; next is { Length: > 0 }; next = leaders.GetValueOrDefault(next))
        {
            if (chain.Contains(next))
                return $"No cluster would get a patch first: {string.Join(" follows ", chain)} follows {next}.";

            chain.Add(next);
        }

        return leaders.ContainsKey(leader) ? null : $"This host has no cluster '{leader}'. `masterplan status` lists its clusters.";
    }

    /// <summary>Looks at the leader, if there is one, and stores the result.</summary>
    public static async Task<PatchRecord> RefreshAsync(ClusterScope scope, PatchRecord record)
    {
        var leader = scope.Plan.Spec.Kubernetes.AutoUpgradeFollows;
        if (leader.Length == 0)
            return record;

        var policy = new PatchPolicy(scope.Plan.Spec, await scope.ClusterVersionAsync(), record);
        var lead = new PatchLead(leader, []);
        try
        {
            lead = await LookAsync(scope, policy, lead with { Healthy = policy.Followed?.Healthy ?? [] });
        }
        catch (Exception exception) when (ClusterFaults.IsOfOneCluster(exception, scope.CancellationToken))
        {
            lead = lead with { Problem = $"The leader '{leader}' cannot be read: {exception.Message}" };
        }

        await scope.ChangePatchesAsync(stored => stored with { Lead = lead });
        return record with { Lead = lead };
    }

    private static async Task<PatchLead> LookAsync(ClusterScope scope, PatchPolicy policy, PatchLead lead)
    {
        var (name, token) = (lead.Leader, scope.CancellationToken);
        if (await scope.Registry.FindAsync(name, token) is not { } row)
            return new(name, []) { Problem = $"The leader '{name}' does not exist. Change {Field}." };

        var leader = new ClusterScope(scope.Service<IServiceProvider>(), "", await scope.Registry.PlanAsync(name, token), token);
        var (upgrade, version) = (leader.FindUpgrade(), KubernetesVersion.Parse(row.Version));
        var patches = (await leader.PatchesAsync()).With(upgrade);
        var problem = ProblemOf(name, version, patches, policy);
        if (!policy.IsPatch(row.Version))
            return new(name, []) { Problem = problem };

        // The leader's own patch may still roll back.
        var isPatching = !await scope.Service<IClusterRuns>().MayStartAsync(WorkflowIds.Patch, name, token);
        if (isPatching || upgrade is { IsUnfinished: true })
            return lead with { Waiting = $"The leader '{name}' is changing its version.", Problem = problem };

        var snapshot = await new ClusterObserver(leader).TakeAsync(SnapshotParts.Live | SnapshotParts.Records);
        var installed = new PatchRelease(row.Version, upgrade?.To == row.Version ? upgrade.Since : row.CreatedAt);
        var soak = TimeSpan.FromDays(scope.Plan.Spec.Kubernetes.AutoUpgradeAfterDays);
        return lead.After(installed, Conditions.Of(snapshot), soak, snapshot.At) with { Problem = problem };
    }

    private static string? ProblemOf(string leader, KubernetesVersion version, PatchRecord patches, PatchPolicy policy)
    {
        if (policy.Candidates is not [var first, ..])
            return null;
        if (KubernetesVersion.Parse(first.Version).Minor != version.Minor)
            return $"The leader '{leader}' runs {version}, which is another minor version. Upgrade by hand, or change {Field}.";

        return patches.Rejected is { } rejected && policy.IsPatch(rejected.Version) && KubernetesVersion.Parse(rejected.Version) > version
            ? $"The leader '{leader}' has rejected {rejected.Version}. {rejected.Reason}"
            : null;
    }
}
