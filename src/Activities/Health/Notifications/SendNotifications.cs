using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Health.Notifications;

[Activity("Masterplan", "Notifications", "Sends the stored notifications. Undelivered ones are kept for the next run.",
    DisplayName = "Send notifications")]
public sealed class SendNotifications : DurableActivity
{
    internal static async Task<Progress> SendAsync(ActivityExecutionContext context, CancellationToken cancellationToken)
    {
        foreach (var error in await context.GetRequiredService<Notifier>().SendAsync(cancellationToken))
            context.AddExecutionLogEntry("Warning", $"{error} The message is sent later.");
        return Progress.Done;
    }

    protected override Task<Progress> AttemptAsync(ActivityExecutionContext context, CancellationToken cancellationToken) =>
        SendAsync(context, cancellationToken);
}
