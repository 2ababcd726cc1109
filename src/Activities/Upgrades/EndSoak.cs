using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Safeguards.Approvals;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Upgrades;

[Activity("Masterplan", "Upgrades", "Waits until no other run is changing the cluster, and until a freeze is over. "
    + "From then on, this run excludes others again.",
    DisplayName = "End soak")]
public sealed class EndSoak : ClusterActivity, IUnplanned
{
    private static readonly TimeSpan FreezePause = TimeSpan.FromMinutes(15);

    /// <summary>A freeze may last for a year.</summary>
    private protected override bool HasDeadline => false;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var request = new Request.Disrupt(scope.Run) { ApprovedAt = await ApprovedAtAsync(scope) };
        var before = await ObstacleAsync(scope, request);
        if (!before.IsDone)
            return before;
        if (scope.FindUpgrade() is not { Phase: UpgradePhase.Soaking } record || (record.WaitingRun ?? scope.Run) != scope.Run)
            throw new ConfigurationException($"The soak of cluster '{scope.Cluster}'", "", "Another run has ended it. Cancel this one.");

        // A run may start until the record is saved, so the step looks again.
        scope.Save(record with { WaitingRun = null });
        var after = await ObstacleAsync(scope, request);
        if (after.IsDone)
            return Progress.Done;
        scope.Save(scope.FindUpgrade()! with { WaitingRun = scope.Run });
        return after;
    }

    /// <summary>Refuses to continue after a rejection, even if an edited or earlier workflow does not ask again.</summary>
    private static async Task<DateTimeOffset?> ApprovedAtAsync(ClusterScope scope)
    {
        var approvals = await scope.Service<ApprovalBook>().ListAsync(scope.Cluster, scope.CancellationToken);
        var last = approvals.FirstOrDefault(approval =>
            approval.Run == scope.Run && approval.Decision is Approval.Approved or Approval.Rejected);
        if (last?.Decision != Approval.Rejected)
            return last?.DecidedAt;
        throw new UpgradeRejectedException($"The upgrade was rejected by {last.DecidedBy}, and nobody has approved it since. "
            + $"To complete it all the same, repeat `masterplan upgrade {scope.Cluster}` without --soak.");
    }

    private static async Task<Progress> ObstacleAsync(ClusterScope scope, Request request)
    {
        if (!await scope.Service<IClusterRuns>().IsAttendedAsync(scope.Run, scope.CancellationToken))
            return Progress.UntilCommand(
                "The soak is over. "
                + "`masterplan serve` completes the upgrade, and so does the command that started it");
        return await scope.AskAsync(request) switch
        {
            { IsYes: true } => Progress.Done,
            { Obstacle: { } other } => Progress.NotYet($"The soak is over, and run '{other.Id}' of '{other.Workflow}' is in the way"),
            _ => Progress.NotYet("The soak is over, and the upgrade waits for the end of the freeze", scope.Tempo.ToCloud(FreezePause)),
        };
    }
}
