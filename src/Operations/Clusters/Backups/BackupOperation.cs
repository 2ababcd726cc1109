using Masterplan.Activities.Backups;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Backups;

[assembly: Operation(typeof(BackupOperation))]

namespace Masterplan.Operations.Clusters.Backups;

internal sealed class BackupOperation : Operation
{
    public override string Id => WorkflowIds.Backup;

    public override string Command => "backup";

    public override string Summary => "Back up a cluster, or list, verify and compare its backups.";

    public override string Label => "Back up";

    public override int Rank => 80;

    public override bool ServesAll => true;

    public override Footprint Footprint => Footprint.Harmless with { Duties = Duties.SaveData };

    public override IReadOnlyList<string> Effects =>
        ["Both etcd clusters are saved, and the volumes that the spec chooses."];

    public override string BackupReason => "manual";

    public override IReadOnlyList<Goal> GoalsOf(OperationScope scope) =>
        [new(MissedAsync) { IsLive = true }];

    public override string? ClosingText(RunSummary summary)
    {
        if (summary is { Missed: { } missed, Warnings.Count: > 0 })
            return $"{missed} Fix the cause in the warnings, then take another backup.";
        if (!summary.IsSuccess)
            return null;

        var list = summary.Line("backup", summary.Cluster, "--list");
        var restore = summary.Line("restore", summary.Cluster);
        return $"The backup is taken; `{list}` lists all, `{restore}` puts one back.";
    }

    private static async Task<string?> MissedAsync(OperationScope scope)
    {
        var backups = await scope.Get<EtcdBackups>().ListAsync(scope.Cluster, scope.CancellationToken);
        if (SavedVolume.GapsOf(backups.FirstOrDefault(backup => backup.Run == scope.Run)).Count > 0)
            return "not every volume was saved as the spec asks. The backup of etcd is complete";

        var hasNew = backups.Any(backup => backup.Run == scope.Run || backup.TakenAt >= scope.Began);
        return hasNew ? null : $"cluster '{scope.Cluster}' has no new backup";
    }
}
