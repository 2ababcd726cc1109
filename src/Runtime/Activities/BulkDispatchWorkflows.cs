using System.Text.Json.Serialization;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Json;

namespace Masterplan.Runtime.Activities;

/// <summary>
/// Starts one run per item and waits for them. If a run does not succeed, the step fails, unless the port ChildFaulted or the outcome
/// Canceled is connected. A retry starts only the failed runs again.
/// </summary>
[Activity(
    "Elsa", "Composition", "Create new workflow instances for each item in the data source and dispatch them for execution.",
    DisplayName = "Bulk Dispatch Workflows", Kind = ActivityKind.Task)]
[FlowNode("Completed", "Canceled", "Done")]
public sealed class BulkDispatchWorkflows : Activity
{
    private const string ItemsName = "BulkDispatchItems";
    private const string ProgressKey = "Progress";

    [Input(UIHint = InputUIHints.WorkflowDefinitionPicker, DisplayName = "Workflow Definition")]
    [System.ComponentModel.DataAnnotations.Required]
    public Input<string> WorkflowDefinitionId { get; set; } = default!;

    public Input<object> Items { get; set; } = new(new List<object?>());

    [Input(DefaultValue = "Item")]
    public Input<string> DefaultItemInputKey { get; set; } = new("Item");

    [Input(AutoEvaluate = false, DisplayName = "Correlation ID Function")]
    public Input<string?> CorrelationIdFunction { get; set; } = new(new Expression("Literal", null));

    [Input(UIHint = InputUIHints.DropDown)]
    public Input<IDictionary<string, object>?> Input { get; set; } = new(new Expression("Literal", null));

    [Input(DefaultValue = true)]
    public Input<bool> WaitForCompletion { get; set; } = new(true);

    [Input(Description = "The maximum number of concurrent runs. 0 means no limit.")]
    public Input<int?> MaxConcurrency { get; set; } = new(new Expression("Literal", null));

    public Input<bool> StartNewTrace { get; set; } = new(false);

    public Input<string?> ChannelName { get; set; } = new(new Expression("Literal", null));

    public Activity? ChildCompleted { get; set; }

    public Activity? ChildFaulted { get; set; }

    /// <summary>In the order of the items.</summary>
    public Output<object>? Result { get; set; }

    protected override async ValueTask ExecuteAsync(ActivityExecutionContext context)
    {
        var items = Values.Items(context.Get(Items)).ToList();
        var waits = context.Get(WaitForCompletion) || context.IsInCleanUp;
        var done = await context.GetRequiredService<ChildDispatcher>().FinishedIndexesAsync(context);
        var progress = new BulkProgress { Total = items.Count, Done = [.. done], Ended = done.Count };
        if (waits && progress.Ended < progress.Total)
        {
            context.DeclareVariable(ItemsName, items);
            context.CreateBookmark(
                new CreateBookmarkArgs { Callback = OnChildEndedAsync, IncludeActivityInstanceId = true, AutoBurn = false });
        }

        await DispatchNextAsync(context, progress, items, waits);
        if (!waits || items.Count == 0)
            await context.CompleteActivityWithOutcomesAsync("Done");
        else
            await FinishIfEndedAsync(context, progress);
    }

    private async ValueTask OnChildEndedAsync(ActivityExecutionContext context)
    {
        var end = ChildEnd.Of(context);
        context.WorkflowExecutionContext.NoteHandledFailure(end.HandledFailure);
        var progress = context.GetProperty<BulkProgress>(ProgressKey)!;
        progress.Ended++;
        if (end.IsFailed && ChildFaulted is null)
        {
            progress.Failed.Add(end with { WorkflowOutput = null });
            context.MarkAsStop();
        }

        context.JournalData["ended"] = progress.Ended;
        context.JournalData["total"] = progress.Total;
        if (progress.Next < progress.Total && !progress.AwaitsBatch())
            await DispatchNextAsync(context, progress, context.GetVariable<List<object?>>(ItemsName)!, waits: true);
        context.SetProperty(ProgressKey, progress);
        if ((end.IsFailed ? ChildFaulted : ChildCompleted) is { } port)
            SchedulePort(context, port, end);
        await FinishIfEndedAsync(context, progress);
    }

    private void SchedulePort(ActivityExecutionContext context, Activity port, ChildEnd end) => context.Schedule(
        port,
        OnPortCompletedAsync,
        [new Variable("ChildInstanceId", end.WorkflowInstanceId)],
        new()
        {
            ["WorkflowInstanceId"] = end.WorkflowInstanceId,
            ["WorkflowOutput"] = end.WorkflowOutput ?? [],
            ["WorkflowStatus"] = end.WorkflowStatus.ToString(),
            ["WorkflowSubStatus"] = end.WorkflowSubStatus.ToString(),
            ["Error"] = end.Cause ?? "",
        });

    private ValueTask OnPortCompletedAsync(ActivityCompletedContext completed) =>
        FinishIfEndedAsync(completed.TargetContext, completed.TargetContext.GetProperty<BulkProgress>(ProgressKey)!);

    private async ValueTask DispatchNextAsync(ActivityExecutionContext context, BulkProgress progress, List<object?> items, bool waits)
    {
        var dispatcher = context.GetRequiredService<ChildDispatcher>();
        var definition = items.Count == 0 ? null : await dispatcher.CalledAsync(context, WorkflowDefinitionId.Get(context), waits);
        var frame = definition is null ? null : (await dispatcher.GraphAsync(definition.Id)).Workflow.Frame;
        progress.IsInBatches = frame is IFrame { RunsInBatches: true };
        var bound = waits && context.Get(MaxConcurrency) is > 0 and var max ? max : int.MaxValue;
        for (; progress.Next < progress.Total && progress.Running() < bound; progress.Next++)
        {
            if (progress.Done.Contains(progress.Next))
                continue;
            var item = items[progress.Next];
            await dispatcher.DispatchAsync(
                context, definition!, CorrelationId(context, item), InputOf(context, item), waits, progress.Next);
            progress.Dispatched++;
        }

        context.SetProperty(ProgressKey, progress);
    }

    private Dictionary<string, object?> InputOf(ActivityExecutionContext context, object? item)
    {
        var input = (context.Get(Input) ?? new Dictionary<string, object>()).ToDictionary(pair => pair.Key, pair => (object?)pair.Value);
        if (Values.Plain(item) is Dictionary<string, object?> members)
            foreach (var (key, value) in members)
                input[key] = value;
        else
            input[context.Get(DefaultItemInputKey) ?? "Item"] = item;
        return input;
    }

    private string? CorrelationId(ActivityExecutionContext context, object? item)
    {
        if (CorrelationIdFunction.Expression is { Type: "Literal", Value: null })
            return null;
        context.DeclareVariable(context.Get(DefaultItemInputKey) ?? "Item", item);
        // Definitions of the first release read the item under this name, whatever the key is.
        if (context.ParentActivityExecutionContext?.GetVariable("Item") is null && !context.ExpressionInput.ContainsKey("Item"))
            context.DeclareVariable("Item", item);
        return Values.To<string>(context.Evaluate(CorrelationIdFunction.Expression, typeof(string)));
    }

    private async ValueTask FinishIfEndedAsync(ActivityExecutionContext context, BulkProgress progress)
    {
        if (progress.Running() > 0 || context.Children.Count > 0)
            return;
        context.Set((Output?)Result, await context.GetRequiredService<ChildDispatcher>().OutputsAsync(context), "Result");
        if (progress.Failed.Count == 0)
            await context.CompleteActivityWithOutcomesAsync("Completed", "Done");
        else if (progress.Failed.TrueForAll(end => end.WorkflowSubStatus == WorkflowSubStatus.Cancelled)
            && IsConnected(context, "Canceled"))
            await context.CompleteActivityWithOutcomesAsync("Canceled");
        else
            throw ChildFailedException.Of(progress.Failed, Describe(context, progress));
    }

    private bool IsConnected(ActivityExecutionContext context, string outcome) =>
        context.ParentActivityExecutionContext?.Activity is Flowchart flowchart
            && flowchart.Connections.Any(connection => connection.Source == Id && connection.SourcePort == outcome);

    private string Describe(ActivityExecutionContext context, BulkProgress progress)
    {
        var runs = string.Join(", ", progress.Failed.Take(5).Select(end => $"'{end.WorkflowInstanceId}' ({end.WorkflowSubStatus})"));
        var more = progress.Failed.Count > 5 ? $" and {progress.Failed.Count - 5} more" : "";
        var causes = progress.Failed.Select(end => end.Cause).OfType<string>().Distinct().Take(5).Select(cause => $" {cause}");
        return $"{progress.Failed.Count} of {progress.Total} runs of '{context.Get(WorkflowDefinitionId)}', which this step waits for, did "
            + $"not succeed: {runs}{more}.{string.Concat(causes)} Retry this step to start those again.";
    }
}

internal sealed class BulkProgress
{
    public int Total { get; set; }

    public int Next { get; set; }

    public int Dispatched { get; set; }

    public int Ended { get; set; }

    /// <summary>Items whose runs had succeeded before a retry.</summary>
    public List<int> Done { get; set; } = [];

    public List<ChildEnd> Failed { get; set; } = [];

    public bool IsInBatches { get; set; }

    public int Running() => Dispatched - (Ended - Done.Count);

    public bool AwaitsBatch() => IsInBatches && (Running() > 0 || Failed.Count > 0);
}

internal sealed record ChildEnd(
    string WorkflowInstanceId, WorkflowStatus WorkflowStatus, WorkflowSubStatus WorkflowSubStatus,
    Dictionary<string, object?>? WorkflowOutput, int Index)
{
    public const string InputKey = "ChildEnd";

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? HandledFailure { get; init; }

    /// <summary>The step at which the run has failed, and its error. Null unless the run has failed.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Cause { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool LacksApproval { get; init; }

    public bool IsFailed => WorkflowSubStatus is not WorkflowSubStatus.Finished;

    public static ChildEnd Of(ActivityExecutionContext context) => context.GetWorkflowInput<ChildEnd>(InputKey)
        ?? throw new InvalidOperationException($"Activity '{context.Activity.Id}' was resumed without the end of a dispatched workflow.");
}
