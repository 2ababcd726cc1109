using Masterplan.Activities.Health.Notifications;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Backups.Drills;

[Activity("Masterplan", "Drills", "Notifies the channels if a cluster's last restore test has failed, and when one passes again.",
    DisplayName = "Report restore test")]
public sealed class ReportDrill : ClusterActivity, IUnplanned
{
    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var token = scope.CancellationToken;
        if (await scope.Service<DrillReports>().FindAsync(scope.Cluster, DrillKind.Drill, token) is not { } report)
            return Progress.Skipped;

        var cause = $"drill/{scope.Cluster}";
        var notifier = scope.Service<Notifier>();
        if (report.HasPassed)
        {
            await notifier.ResolveAsync(cause, token);
        }
        else
        {
            string[] lines = [.. report.Problems(), $"`masterplan backup {scope.Cluster} --verify` repeats the restore test."];
            var notice = new Notice($"The backup of cluster '{scope.Cluster}' failed its restore test", string.Join('\n', lines));
            await notifier.RaiseAsync(notice with { Cause = cause, Cluster = scope.Cluster, Run = report.Run }, token);
            // The run of a schedule serves all clusters, and does not fail for one.
            scope.Warn($"{notice.Subject}. `masterplan status {scope.Cluster}` shows why.");
        }

        return await SendNotifications.SendAsync(scope.Context, token);
    }
}
