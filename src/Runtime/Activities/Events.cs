using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Store;

namespace Masterplan.Runtime.Activities;

[Activity("Elsa", "Primitives", "Wait for an event to be published.", Kind = ActivityKind.Trigger)]
public sealed class Event : Activity<object?>, ITrigger
{
    /// <summary>Every run that an event has started has this input.</summary>
    public const string PayloadKey = EventStimulus.InputKey;

    public Input<string> EventName { get; set; } = default!;

    IEnumerable<object> ITrigger.GetTriggerPayloads(ActivityExecutionContext context) =>
        context.Get(EventName) is { Length: > 0 } name
            ? [new EventStimulus(name)]
            : throw new FormatException("An event that starts a workflow needs a name.");

    protected override ValueTask ExecuteAsync(ActivityExecutionContext context)
    {
        if (context.IsTriggerOfWorkflow)
            return OnEventAsync(context);
        if (context.WorkflowExecutionContext.Inbox.Take(EventName.Get(context)) is { } early)
            return CompleteAsync(context, early.GetValueOrDefault(EventStimulus.InputKey));
        context.CreateBookmark(new CreateBookmarkArgs
        {
            Stimulus = new EventStimulus(EventName.Get(context)),
            Callback = OnEventAsync,
            BookmarkName = EventStimulus.BookmarkName,
        });
        return ValueTask.CompletedTask;
    }

    private ValueTask OnEventAsync(ActivityExecutionContext context) =>
        CompleteAsync(context, context.GetWorkflowInput<object>(EventStimulus.InputKey));

    private ValueTask CompleteAsync(ActivityExecutionContext context, object? payload)
    {
        context.Set(Result, payload);
        return context.CompleteActivityAsync();
    }
}

/// <summary>The event is published with the activity's checkpoint. A local event reaches only its own run.</summary>
[Activity("Elsa", "Primitives", "Publishes an event.")]
public sealed class PublishEvent : CodeActivity
{
    public Input<string> EventName { get; set; } = default!;

    public Input<string?> CorrelationId { get; set; } = new(new Expression("Literal", null));

    public Input<bool> IsLocalEvent { get; set; } = new(false);

    public Input<object?> Payload { get; set; } = new(new Expression("Literal", null));

    protected override async ValueTask ExecuteAsync(ActivityExecutionContext context)
    {
        var workflow = context.WorkflowExecutionContext;
        var published = EventPublication.Of(
            EventName.Get(context), context.Get(Payload), context.Get(CorrelationId), context.Get(IsLocalEvent) ? workflow.Id : null);

        var audience = EventAudience.Everybody;
        if (published.InstanceId is null && context.GetService<IRunRights>() is { } rights)
            audience = await rights.AdmitEventAsync(workflow, published.Name, published.CorrelationId);
        foreach (var refusal in audience.Refusals)
            context.AddExecutionLogEntry("Warning", refusal);

        workflow.Checkpoint.PublishedEvents.Add(published with
        {
            Lineage = Lineage.Below(workflow, waits: false),
            Starter = RunStarter.ToPassOn(context),
            Audience = audience.Runs,
        });
    }
}

[Activity("Elsa", "Primitives", "Request a task outside the workflow, and wait until it is done.")]
public sealed class RunTask : Activity<object?>
{
    public const string ResultKey = "TaskResult";

    [Input(Description = "The name of the task.")]
    public Input<string> TaskName { get; set; } = default!;

    [Input(Description = "Information for the person or system that does the task.")]
    public Input<IDictionary<string, object?>?> Payload { get; set; } = new(new Expression("Literal", null));

    [Output(Description = "The ID for reporting the task as done.")]
    public Output<string>? TaskId { get; set; }

    protected override void Execute(ActivityExecutionContext context)
    {
        var taskId = IdentityGenerator.GenerateId();
        var (name, payload) = (TaskName.Get(context), context.Get(Payload));
        context.Set(TaskId, taskId);
        // Whoever does the task reads these from the run's events or journal.
        (context.JournalData["taskId"], context.JournalData["taskName"], context.JournalData["payload"]) = (taskId, name, payload);
        context.CreateBookmark(new CreateBookmarkArgs
        {
            BookmarkId = taskId,
            Stimulus = new { TaskId = taskId, TaskName = name, Payload = payload },
            Callback = OnDoneAsync,
        });
    }

    private ValueTask OnDoneAsync(ActivityExecutionContext context)
    {
        context.Set(Result, context.GetWorkflowInput<object>(ResultKey));
        return context.CompleteActivityAsync();
    }
}

[Activity("Elsa", "Scheduling", "Delay execution for the specified amount of time.")]
public sealed class Delay : Activity
{
    public Input<TimeSpan> TimeSpan { get; set; } = new(System.TimeSpan.FromMinutes(1));

    protected override void Execute(ActivityExecutionContext context) => context.DelayFor(context.Get(TimeSpan));
}
