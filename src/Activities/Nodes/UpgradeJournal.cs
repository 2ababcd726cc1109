using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Nodes;

/// <summary>
/// Records an upgrade in the steps that every version of its workflow has, so that an edited one can be taken
/// back too.
/// </summary>
internal static class UpgradeJournal
{
    public static UpgradeRecord? FindUpgrade(this ClusterScope scope) => scope.Service<UpgradeRecords>().Find(scope.Cluster);

    public static void Save(this ClusterScope scope, UpgradeRecord record) => scope.Service<UpgradeRecords>().Save(scope.Cluster, record);

    /// <summary>The plan's own may be that of the spec's text.</summary>
    public static async Task<KubernetesVersion> ClusterVersionAsync(this ClusterScope scope)
    {
        var cluster = await scope.Registry.FindAsync(scope.Cluster, scope.CancellationToken);
        return KubernetesVersion.Parse(cluster!.Version);
    }

    /// <summary>The version of new machines near the end of an upgrade. Null at other times.</summary>
    public static string? FindLateVersion(this ClusterScope scope) =>
        scope.FindUpgrade() is { Phase: UpgradePhase.Upgrading, CoversNewMachines: true } upgrade
            ? upgrade.To
            : null;

    /// <summary>
    /// During an upgrade, the successor of an upgraded node must not start with the old version.
    /// </summary>
    public static Task<KubernetesVersion> LaunchVersionAsync(this ClusterScope scope, string node) =>
        scope.FindUpgrade() is { Phase: UpgradePhase.Upgrading }
            ? scope.VersionAsync(node)
            : scope.ClusterVersionAsync();

    /// <summary>With those of the masters that have joined during a soak.</summary>
    public static IReadOnlyDictionary<string, ProgramBuild> BuildsOf(
        this UpgradeRecord record, ClusterPlan plan)
    {
        if (record is not { Phase: UpgradePhase.Soaking, SoakEnds: not null })
            return record.Builds;

        var programs =
            from master in plan.Masters
            from program in StaticPods.ControlPlane
            select (Master: master.Name, Program: program);

        return programs.ToDictionary(
            one => UpgradeRecord.KeyOf(one.Master, one.Program),
            one => record.BuildOf(one.Master, one.Program, record.Lower));
    }

    /// <summary>
    /// Precedes each change of a node's version. Returns whether the change belongs to a rollback.
    /// </summary>
    public static async Task<bool> NoteChangeAsync(ClusterScope scope, string node, KubernetesVersion version)
    {
        if (scope.IsRollbackTo(version))
            return true;

        var record = await BeginAsync(scope, version);
        if (record is null)
            return false;

        var build = ProgramBuild.Of(version, version);
        var keys = StaticPods.ControlPlane.Select(program => UpgradeRecord.KeyOf(node, program));
        if (keys.Any(key => record.Builds.GetValueOrDefault(key, build) != build))
            scope.Save(record.With(node, StaticPods.ControlPlane, build));
        return false;
    }

    /// <summary>Precedes a newer version of single programs. Otherwise, the master's next configuration would undo it.</summary>
    public static async Task NoteProgramsAsync(ClusterScope scope, string master, IEnumerable<string> programs, KubernetesVersion version)
    {
        if (await BeginAsync(scope, version) is { } record)
            scope.Save(record.With(master, programs, ProgramBuild.Of(version, version)));
    }

    public static bool IsRollbackTo(this ClusterScope scope, KubernetesVersion version) =>
        scope.FindUpgrade() is { Phase: UpgradePhase.RollingBack or UpgradePhase.RolledBack } record && record.Lower == version;

    public static async Task NoteEndAsync(ClusterScope scope, KubernetesVersion version)
    {
        var current = await scope.ClusterVersionAsync();
        var from = scope.FindUpgrade() is { IsUnfinished: true } record ? record.Lower : current;
        if (from < version)
        {
            var now = scope.Clock.GetUtcNow();
            scope.Save(new(UpgradePhase.Upgraded, $"{from}", $"{version}", now) { HasLeftSoak = true });
        }
    }

    /// <summary>
    /// An upgrade that soaks must not continue after another run has decided the cluster's fate.
    /// </summary>
    public static async Task CancelSoakAsync(ClusterScope scope)
    {
        var runs = scope.Service<IClusterRuns>();
        if (await runs.FindSoakingAsync(scope.Cluster, scope.CancellationToken) is { } soaking
            && soaking != scope.Run)
            await scope.SideEffectAsync(() => runs.CancelAsync(soaking, scope.CancellationToken));
    }

    /// <summary>The record of the upgrade to this version. Null if the version is not newer than the cluster's.</summary>
    private static async Task<UpgradeRecord?> BeginAsync(ClusterScope scope, KubernetesVersion version)
    {
        var earlier = scope.FindUpgrade();
        if (earlier is { Phase: UpgradePhase.Upgrading } && earlier.Higher == version)
            return earlier;

        var current = await scope.ClusterVersionAsync();
        if (version <= current)
            return null;

        await CancelSoakAsync(scope);
        var record = Begun(scope, earlier, current, version);
        await scope.StoreAsync(RecordChanges.Start(Subjects.Upgrade, record.To), () => scope.Save(record));
        return record;
    }

    /// <summary>The masters that come later keep the control plane that they have.</summary>
    private static UpgradeRecord Begun(
        ClusterScope scope, UpgradeRecord? earlier, KubernetesVersion current, KubernetesVersion version)
    {
        var now = scope.Clock.GetUtcNow();
        var record = new UpgradeRecord(UpgradePhase.Upgrading, $"{current}", $"{version}", now)
        {
            HasLeftSoak = true,
        };
        if (earlier is not { IsUnfinished: true })
            return record;

        return record with { Builds = earlier.BuildsOf(scope.Plan) };
    }
}
