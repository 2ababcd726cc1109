using Masterplan.Activities.Claims;
using Masterplan.Activities.Records;
using Masterplan.Activities.Specs;
using Masterplan.Host.Clusters.Backups;
using Masterplan.Host.Clusters.Operations;

[assembly: Operation(typeof(BackupOperation))]

namespace Masterplan.Host.Clusters.Backups;

internal sealed class BackupOperation : Operation
{
    public override string Id => WorkflowIds.Backup;

    public override string Command => "backup";

    public override string Summary => "Take a backup of what a cluster stores, or list its backups.";

    public override string Label => "Back up";

    public override int Rank => 80;

    public override bool ServesAll => true;

    public override Footprint Footprint => Footprint.Harmless with { Duties = Duties.SaveData };

    public override IReadOnlyList<string> Effects =>
        ["Both etcd clusters are saved, and the volumes that the spec chooses."];

    public override string BackupReason => "manual";

    public override LiveGoal GoalOf(OperationScope scope, ClusterPlan plan) => new() { HasNewBackup = true };

    public override string? ClosingText(RunSummary summary)
    {
        if (summary is { Missed: { } missed, Warnings.Count: > 0 })
            return $"{missed} Fix the cause in the warnings, then take another backup.";
        if (!summary.IsSuccess)
            return null;

        var list = $"./masterplan backup {summary.Cluster} --list{summary.There}";
        var restore = $"./masterplan restore {summary.Cluster}{summary.There}";
        return $"The backup is taken; `{list}` lists all, `{restore}` puts one back.";
    }
}
