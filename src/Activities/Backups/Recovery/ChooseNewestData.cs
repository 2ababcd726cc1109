using Masterplan.Activities.Backups.Drills;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Backups.Recovery;

[Activity("Masterplan", "Recovery", "Saves the data of the surviving masters as a backup, and chooses it unless another backup is newer.",
    DisplayName = "Choose newest data")]
public sealed class ChooseNewestData : ClusterActivity, IPreviewed
{
    [Required]
    [Input(DisplayName = "Masters", Description = "The surviving masters. There may be none.")]
    public Input<ICollection<string>> Masters { get; set; } = default!;

    [Output(DisplayName = "Backup", Description = "The id of the backup to restore.")]
    public Output<string> Backup { get; set; } = default!;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var backup = await FindBackupAsync(scope);
        var chosen = backup?.Id;
        if (await SurvivingData.FindAsync(scope, scope.Context.Get(Masters) ?? []) is { } surviving)
        {
            // The revisions of a cluster that started empty cannot be compared with earlier ones.
            var revision = backup?.Of(EtcdCluster.Kubernetes).Revision;
            var isBehind = surviving.Revision < revision && !scope.Service<EtcdBackups>().IsKept(scope.Cluster, backup!.Id);
            var saved = await surviving.StoreAsync(isBeforeRestore: isBehind);
            if (isBehind)
                scope.Warn($"Backup {chosen} is restored: it has revision {revision}, and the survivors only {surviving.Revision}.");
            else
                chosen = saved;
        }
        else if (backup is not null)
        {
            // A plan names this among its losses.
            var warning = $"No master has survived, so backup {chosen} is restored. Changes after {backup.TakenAt:u} are lost.";
            scope.SideEffect(() => scope.Warn(warning));
        }

        scope.Context.Set(Backup, chosen ?? throw NothingLeft(scope.Cluster));
        return Progress.Done;
    }

    Task IPreviewed.PreviewAsync(ClusterScope scope)
    {
        if (scope.Context.Get(Masters) is not { Count: > 0 })
            return AttemptAsync(scope);

        scope.Context.Set(Backup, EtcdBackups.Latest);
        return scope.DescribeAsync(SurvivingData.Effect);
    }

    /// <summary>The newest that is complete. One that has failed its restore test gives way, if another has passed.</summary>
    internal static async Task<EtcdBackup?> FindBackupAsync(ClusterScope scope)
    {
        var backups = scope.Service<EtcdBackups>();
        var all = await backups.ListAsync(scope.Cluster, scope.CancellationToken);
        var reports = await scope.Service<DrillReports>().ListAsync(scope.Cluster, scope.CancellationToken);
        var hasProven = all.Any(backup => backup.Id == reports.GetValueOrDefault(DrillKind.Proof)?.Backup);
        var failed = hasProven && reports.GetValueOrDefault(DrillKind.Drill) is { Findings.Count: > 0 } drill ? drill.Backup : null;
        var latest = scope.Clock.GetUtcNow() + EtcdBackups.Skew;

        return all
            .OrderBy(backup => backup.IsBeforeRestore || backup.Id == failed || backup.TakenAt > latest)
            .FirstOrDefault(backup => EtcdCluster.All.All(etcd => backups.IsIntact(backup, etcd)));
    }

    internal static ConfigurationException NothingLeft(string cluster) => new($"Cluster '{cluster}'", "",
        $"No master with data answers, and it has no complete backup. `masterplan backup {cluster} --fetch URL` gets one from a bucket. "
        + $"If the masters are deleted, `masterplan bootstrap {cluster} --start-empty` starts without its objects.");
}
