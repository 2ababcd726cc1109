using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Health.Notifications;

[Activity("Masterplan", "Notifications",
    "Reports overdue backups, failed copies to a bucket, expiring certificates and unreadable clusters, and the end of each.",
    DisplayName = "Report backups and certificates")]
public sealed class ReportClusterProblems : DurableActivity
{
    protected override async Task<Progress> AttemptAsync(ActivityExecutionContext context, CancellationToken cancellationToken)
    {
        if (context.GetRequiredService<Notifier>().HasChannels)
            await context.GetRequiredService<IProblemReports>().OfClustersAsync(cancellationToken);
        return Progress.Done;
    }
}
