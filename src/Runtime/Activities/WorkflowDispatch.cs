using Masterplan.Runtime.Authoring;

namespace Masterplan.Runtime.Activities;

public abstract class WorkflowDispatch : Activity
{
    [Input(UIHint = InputUIHints.WorkflowDefinitionPicker, DisplayName = "Workflow Definition")]
    [System.ComponentModel.DataAnnotations.Required]
    public Input<string> WorkflowDefinitionId { get; set; } = default!;

    public Input<string?> CorrelationId { get; set; } = new(new Expression("Literal", null));

    [Input(UIHint = InputUIHints.DropDown)]
    public Input<IDictionary<string, object>?> Input { get; set; } = new(new Expression("Literal", null));

    public Input<bool> WaitForCompletion { get; set; } = new(false);

    protected override async ValueTask ExecuteAsync(ActivityExecutionContext context)
    {
        var waits = context.Get(WaitForCompletion) || context.IsInCleanUp;
        var dispatcher = context.GetRequiredService<ChildDispatcher>();
        var definition = await dispatcher.CalledAsync(context, WorkflowDefinitionId.Get(context), waits);
        var childId = await dispatcher.DispatchAsync(context, definition, context.Get(CorrelationId), context.Get(Input), waits);
        context.JournalData["childInstanceId"] = childId;
        if (waits)
        {
            context.CreateBookmark(new CreateBookmarkArgs
            {
                Stimulus = new { childInstanceId = childId }, Callback = OnChildEndedAsync, IncludeActivityInstanceId = true,
            });
            return;
        }

        OnDispatched(context, childId);
        await context.CompleteActivityAsync();
    }

    private protected abstract void OnDispatched(ActivityExecutionContext context, string childId);

    private protected abstract void OnEnded(ActivityExecutionContext context, ChildEnd end);

    private async ValueTask OnChildEndedAsync(ActivityExecutionContext context)
    {
        var end = ChildEnd.Of(context);
        context.WorkflowExecutionContext.NoteHandledFailure(end.HandledFailure);
        OnEnded(context, end);
        if (end.IsFailed)
        {
            var run = $"Run '{end.WorkflowInstanceId}' of '{context.Get(WorkflowDefinitionId)}', which this step waits for";
            var ending = $"{run}, ended as {end.WorkflowSubStatus}. {end.Cause}".TrimEnd();
            throw ChildFailedException.Of([end], $"{ending} Retry this step to start it again.");
        }

        await context.CompleteActivityAsync();
    }
}

public sealed class ChildFailedException(string message) : RuntimeException(message)
{
    /// <summary>The cause of an incident whose awaited run has ended without its approval.</summary>
    internal const string NotApproved = "not-approved";

    internal bool LacksApproval => Data["Cause"] is NotApproved;

    internal static ChildFailedException Of(List<ChildEnd> failed, string message)
    {
        var exception = new ChildFailedException(message);
        if (failed.Exists(end => end.LacksApproval))
            exception.Data["Cause"] = NotApproved;
        return exception;
    }
}

[Activity("Elsa", "Composition", "Create a new workflow instance of the specified workflow and dispatch it for execution.")]
public sealed class DispatchWorkflow : WorkflowDispatch
{
    public Input<bool> StartNewTrace { get; set; } = new(false);

    public Input<string?> ChannelName { get; set; } = new(new Expression("Literal", null));

    public Output<object>? Result { get; set; }

    private protected override void OnDispatched(ActivityExecutionContext context, string childId)
    {
    }

    private protected override void OnEnded(ActivityExecutionContext context, ChildEnd end) =>
        context.Set((Output?)Result, end.WorkflowOutput, "Result");
}

[Activity("Elsa", "Composition", "Execute a workflow and wait for its completion.", Kind = ActivityKind.Task)]
public sealed class ExecuteWorkflow : WorkflowDispatch
{
    public Output<ExecuteWorkflowResult>? Result { get; set; }

    private protected override void OnDispatched(ActivityExecutionContext context, string childId) =>
        context.Set(
            Result,
            new ExecuteWorkflowResult(childId, WorkflowStatus.Running, WorkflowSubStatus.Pending, new Dictionary<string, object?>()));

    private protected override void OnEnded(ActivityExecutionContext context, ChildEnd end) =>
        context.Set(
            Result, new ExecuteWorkflowResult(end.WorkflowInstanceId, end.WorkflowStatus, end.WorkflowSubStatus, end.WorkflowOutput ?? []));
}

public sealed record ExecuteWorkflowResult(
    string WorkflowInstanceId, WorkflowStatus Status, WorkflowSubStatus SubStatus, IDictionary<string, object?> Output);
