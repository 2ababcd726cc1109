using Masterplan.Activities.Records.Claims;

namespace Masterplan.Activities.Nodes;

/// <summary>Records an upgrade in the steps that every version of its workflow has, so that an edited one can be taken back too.</summary>
internal static class UpgradeJournal
{
    public static UpgradeRecord? FindUpgrade(this ClusterScope scope) =>
        scope.Preview?.Upgrade ?? scope.Service<UpgradeClaims>().Find(scope.Cluster);

    public static void Save(this ClusterScope scope, UpgradeRecord record)
    {
        if (scope.Preview is { } preview)
            preview.Upgrade = record;
        else
            scope.Service<UpgradeClaims>().Save(scope.Cluster, record);
    }

    public static async Task<KubernetesVersion> ClusterVersionAsync(this ClusterScope scope) =>
        KubernetesVersion.Parse((await scope.Registry.FindAsync(scope.Cluster, scope.CancellationToken))!.Version);

    /// <summary>With those of the masters that have joined during a soak.</summary>
    public static IReadOnlyDictionary<string, ProgramBuild> BuildsOf(this UpgradeRecord record, ClusterPlan plan) =>
        record is not { Phase: UpgradePhase.Soaking, SoakEnds: not null } ? record.Builds
            : plan.Masters.SelectMany(master => StaticPods.ControlPlane.Select(program => (master.Name, Program: program)))
                .ToDictionary(
                    one => UpgradeRecord.KeyOf(one.Name, one.Program), one => record.BuildOf(one.Name, one.Program, record.Lower));

    /// <summary>Precedes each change of a node's version. Returns whether the change belongs to a rollback.</summary>
    public static async Task<bool> NoteChangeAsync(ClusterScope scope, string node, KubernetesVersion version)
    {
        var record = scope.FindUpgrade();
        if (record is { Phase: UpgradePhase.RollingBack or UpgradePhase.RolledBack } && record.Lower == version)
            return true;
        if (record is not { Phase: UpgradePhase.Upgrading } || record.Higher != version)
        {
            var current = await scope.ClusterVersionAsync();
            if (version <= current)
                return false;
            await WaitingUpgrade.CancelSoakAsync(scope);
            scope.Save(record = Begun(scope, record, current, version));
        }

        var build = ProgramBuild.Of(version, version);
        if (StaticPods.ControlPlane.Any(program => record.Builds.GetValueOrDefault(UpgradeRecord.KeyOf(node, program), build) != build))
            scope.Save(record.With(node, StaticPods.ControlPlane, build));
        return false;
    }

    public static async Task NoteEndAsync(ClusterScope scope, KubernetesVersion version)
    {
        var current = await scope.ClusterVersionAsync();
        var from = scope.FindUpgrade() is { IsUnfinished: true } record ? record.Lower : current;
        if (from < version)
            scope.Save(new(UpgradePhase.Upgraded, $"{from}", $"{version}", scope.Clock.GetUtcNow()) { HasLeftSoak = true });
    }

    /// <summary>The masters that come later keep the control plane that they have.</summary>
    private static UpgradeRecord Begun(ClusterScope scope, UpgradeRecord? earlier, KubernetesVersion current, KubernetesVersion version)
    {
        var record = new UpgradeRecord(UpgradePhase.Upgrading, $"{current}", $"{version}", scope.Clock.GetUtcNow()) { HasLeftSoak = true };
        return earlier is { IsUnfinished: true } ? record with { Builds = earlier.BuildsOf(scope.Plan) } : record;
    }
}
