using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Activities.Health.Notifications;

[Activity("Masterplan", "Notifications", "Sends a message to every channel. It does not wait for a channel that is down.",
    DisplayName = "Notify")]
[FlowNode(StepVerdict.Done, IMayFail.Port)]
public sealed class Notify : DurableActivity, IMayFail
{
    [Required]
    [Input(DisplayName = "Subject", Description = "One line that says what has happened.", Order = -10)]
    public Input<string> Subject { get; set; } = default!;

    [Input(DisplayName = "Message", Description = "The details, and what to do.", UIHint = InputUIHints.MultiLine, Order = -9)]
    public Input<string> Message { get; set; } = new("");

    [Input(DisplayName = "Cluster", Description = "The cluster that it is about. Empty: that of the loop or the run, if any.", Order = -8)]
    public Input<string> About { get; set; } = new("");

    [Input(DisplayName = "Cause", Order = -7,
        Description = "A name for a lasting problem. It is reported once, until it is resolved. Empty: every run sends a message.")]
    public Input<string> Cause { get; set; } = new("");

    [Input(DisplayName = "Resolved", Description = "Reports that the cause is over, if it was reported before.", DefaultValue = false,
        Order = -6)]
    public Input<bool> IsResolved { get; set; } = new(false);

    [Output(DisplayName = "Error", Description = IMayFail.AboutError)]
    public Output<string> Error { get; set; } = default!;

    protected override async Task<Progress> AttemptAsync(ActivityExecutionContext context, CancellationToken cancellationToken)
    {
        var notifier = context.GetRequiredService<Notifier>();
        var notice = NoticeOf(context);
        if (context.Get(IsResolved))
        {
            var cause = notice.Cause ?? throw new ConfigurationException("The notification", "cause", "Name the cause that is resolved.");
            await notifier.ResolveAsync(cause, cancellationToken);
        }
        else if (notice.Cause is null)
            await notifier.AnnounceAsync(notice, cancellationToken);
        else
            await notifier.RaiseAsync(notice, cancellationToken);

        if (!notifier.HasChannels)
            context.AddExecutionLogEntry("Not sent", "No channel exists. `masterplan notifications add` adds one.");
        return await SendNotifications.SendAsync(context, cancellationToken);
    }

    private Notice NoticeOf(ActivityExecutionContext context)
    {
        var cluster = context.Get(About);
        if (string.IsNullOrEmpty(cluster))
            cluster = Turn.ClusterOf(context);
        if (cluster is null)
            context.TryGetWorkflowInput("Cluster", out cluster);
        var cause = context.GetText(Cause);
        return new(context.GetText(Subject), context.GetText(Message))
        {
            Id = $"{context.WorkflowExecutionContext.Id}-{context.Id}",
            Cause = string.IsNullOrEmpty(cause) ? null : cause,
            Cluster = string.IsNullOrEmpty(cluster) ? null : cluster,
            Run = CallingRun.Of(context),
        };
    }
}
