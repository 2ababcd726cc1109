using Masterplan.Activities.Backups;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.ControlPlane.Etcd;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Upgrades;

/// <summary>
/// The conditions of etcd's upgrade guide.
/// They are met before the spec is stored, because any later run may apply its version.
/// </summary>
internal static class EtcdUpgrade
{
    private static readonly KubernetesVersion OldestBefore37 = new(3, 6, 11);
    private static readonly StepProperty<string> BackupProperty = new("BackupBeforeEtcd");
    private static readonly TimeSpan OldestBackup = TimeSpan.FromHours(1);

    /// <summary>The scope has the stored spec.</summary>
    public static async Task<Progress> PrepareAsync(ClusterScope scope, ClusterSpec next)
    {
        if (!await IsDueAsync(scope, scope.Plan.Spec, next))
            return Progress.Done;

        var backup = scope.Context.Get(BackupProperty);
        if (string.IsNullOrEmpty(backup))
        {
            await CheckAsync(scope, scope.Plan.Spec, next);
            backup = await BackupEtcd.TakeAsync(scope, suffix: "", isBeforeRestore: false, triesAll: false);
        }

        if (backup is null)
            return Progress.Done;

        // A retry of the step takes a new backup.
        var volumes = await VolumeBackup.FinishAsync(scope, backup);
        scope.Context.Set(BackupProperty, volumes.IsDone ? "" : backup);
        if (volumes.IsDone && await IsOldAsync(scope, backup))
            return Progress.NotYet("The backup is over an hour old, so a new one is taken", TimeSpan.Zero);

        return volumes;
    }

    public static async Task<bool> IsDueAsync(ClusterScope scope, ClusterSpec current, ClusterSpec next)
    {
        if (current.Etcd.Version == next.Etcd.Version)
            return false;

        var nodes = await scope.NodesAsync();
        return nodes.Any(node => node.ConfiguredAt is not null);
    }

    public static async Task CheckAsync(ClusterScope scope, ClusterSpec current, ClusterSpec next)
    {
        var isFor37 = KubernetesVersion.TryParse(next.Etcd.Version, out var wanted)
            && wanted.Minor > OldestBefore37.Minor;
        if (!isFor37 || !await IsDueAsync(scope, current, next))
            return;

        var members = await MembersAsync(scope, new(current));
        if (members.Find(IsTooOld) is not { } old)
            return;

        var problem = $"etcd {wanted} needs {OldestBefore37} or later on every member, "
            + $"but '{old.Name}' runs v{old.Status!.Version}. "
            + $"Apply {Pins.Etcd} first.";
        throw new ConfigurationException($"The spec of cluster '{scope.Cluster}'", "etcd.version", problem);
    }

    /// <summary>The run may have been paused, or its host down, while it waited for the snapshots of volumes.</summary>
    private static async Task<bool> IsOldAsync(ClusterScope scope, string id)
    {
        var backups = await scope.Service<EtcdBackups>().ListAsync(scope.Cluster, scope.CancellationToken);
        return backups.Any(backup => backup.Id == id && scope.Clock.GetUtcNow() - backup.TakenAt > OldestBackup);
    }

    private static bool IsTooOld(EtcdMember member) =>
        KubernetesVersion.TryParse($"v{member.Status?.Version}", out var running) && running < OldestBefore37;

    private static async Task<List<EtcdMember>> MembersAsync(ClusterScope scope, ClusterPlan plan)
    {
        var held = await scope.HeldAsync();
        var targets = NodeTarget.MastersOf(plan, held, scope.Secrets);
        await using var master = await scope.Service<INodeConnector>().OpenAnyAsync(
            targets, scope.CancellationToken);

        var members = new List<EtcdMember>();
        foreach (var etcd in EtcdCluster.All)
        {
            var observed = await new EtcdCtl(master, etcd, held.MasterAddresses(plan)).ObserveAsync(
                scope.CancellationToken);
            members.AddRange(observed.Members);
        }

        return members;
    }
}
