using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Health.Notifications;

[Activity("Masterplan", "Notifications", "Reports workflows with a suspended or failed run, and those that work again.",
    DisplayName = "Report suspended and failed runs")]
public sealed class ReportRunProblems : DurableActivity
{
    protected override async Task<Progress> AttemptAsync(ActivityExecutionContext context, CancellationToken cancellationToken)
    {
        if (context.GetService<IProblemReports>() is { } reports)
            await reports.OfRunsAsync(cancellationToken);
        return Progress.Done;
    }
}

/// <summary>Raises and resolves problems at the <see cref="Notifier"/>.</summary>
internal interface IProblemReports
{
    Task OfRunsAsync(CancellationToken cancellationToken);

    Task OfClustersAsync(CancellationToken cancellationToken);
}
