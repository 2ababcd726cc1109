using Elsa.Common.Models;
using Elsa.Expressions.Contracts;
using Elsa.Workflows.Activities;
using Elsa.Workflows.Management;
using Elsa.Workflows.Runtime;
using Elsa.Workflows.Runtime.Requests;
using Elsa.Workflows.Runtime.Stimuli;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Composition.ElsaServer;

internal static class ChildWorkflows
{
    public static async Task<Workflow> PublishedAsync(ActivityExecutionContext context, string definition) =>
        (await context.GetRequiredService<IWorkflowDefinitionService>()
            .FindWorkflowGraphAsync(definition, VersionOptions.Published, context.CancellationToken))?.Workflow
        ?? throw new InvalidOperationException($"Workflow '{definition}' has no published version.");

    public static Dictionary<string, object> InputOf(
        ActivityExecutionContext context, Workflow child, ICollection<KeyValuePair<string, object>>? given)
    {
        var input = (given ?? []).DistinctBy(pair => pair.Key).ToDictionary();
        foreach (var (name, value) in CallingRun.InheritedInput(context, child.Inputs.Select(declared => declared.Name), input.Keys))
            input.TryAdd(name, value);
        return input;
    }
}

[Activity("Elsa", "Composition", "Create a new workflow instance of the specified workflow and execute it.", Kind = ActivityKind.Task)]
public sealed class ExecuteWorkflow : Elsa.Workflows.Runtime.Activities.ExecuteWorkflow
{
    public ExecuteWorkflow() => Input = new((IDictionary<string, object>?)null);

    protected override async ValueTask ExecuteAsync(ActivityExecutionContext context)
    {
        if (Input is not null && context.Get(WaitForCompletion))
        {
            var child = await ChildWorkflows.PublishedAsync(context, context.Get(WorkflowDefinitionId)!);
            context.Set(Input.MemoryBlockReference(), ChildWorkflows.InputOf(context, child, context.Get(Input)));
        }

        await base.ExecuteAsync(context);
    }
}

// Elsa's activity counts every finished child of the run, also those that other steps wait for. This one counts its own.
[Activity("Elsa", "Composition", "Create new workflow instances for each item in the data source and dispatch them for execution.",
    Kind = ActivityKind.Task)]
[FlowNode("Completed", "Canceled", "Done")]
public sealed class BulkDispatchWorkflows : Elsa.Workflows.Runtime.Activities.BulkDispatchWorkflows
{
    /// <summary>The events that Elsa raises for this activity carry the child's ID.</summary>
    private const string ChildEnded = "Elsa.DispatchWorkflow";
    private static readonly StepProperty<int> NextProperty = new("NextItem");
    private static readonly StepProperty<string> ItemsProperty = new("AllItems");

    [Input(Description = "The maximum number of concurrent runs. 0 means no limit.")]
    public Input<int?>? MaxConcurrency { get; set; }

    protected override async ValueTask ExecuteAsync(ActivityExecutionContext context)
    {
        var items = await context.GetItemSource<object>(Items).ToListAsync(context.CancellationToken);
        var isPlain = ChildCompleted is null && ChildFaulted is null && context.Get(ChannelName) is null && !context.Get(StartNewTrace);
        var limit = context.Get(MaxConcurrency) is > 0 and var most ? most : items.Count;
        if (!isPlain && limit < items.Count && context.Get(WaitForCompletion))
            throw new InvalidOperationException("On Elsa, maxConcurrency does not work with a channel, a new trace or steps for a child.");

        if (items.Count == 0 || !isPlain || !context.Get(WaitForCompletion))
        {
            await base.ExecuteAsync(context);
            return;
        }

        if (limit < items.Count)
        {
            context.Set(ItemsProperty, JsonSerializer.Serialize(items));
            context.Set(NextProperty, limit);
        }

        foreach (var item in items.Take(limit))
            await StartAsync(context, item);
    }

    private async Task StartAsync(ActivityExecutionContext context, object item)
    {
        var workflow = await ChildWorkflows.PublishedAsync(context, context.Get(WorkflowDefinitionId)!);
        var child = await DispatchAsync(context, workflow, item);
        context.CreateBookmark(new CreateBookmarkArgs
        {
            BookmarkName = ChildEnded, Stimulus = new DispatchWorkflowStimulus(child), Callback = OnChildEndedAsync,
            IncludeActivityInstanceId = false,
        });
    }

    private async Task<string> DispatchAsync(ActivityExecutionContext context, Workflow child, object item)
    {
        var parent = context.WorkflowExecutionContext.Id;
        var input = item as IDictionary<string, object> ?? new Dictionary<string, object> { [context.Get(DefaultItemInputKey)!] = item };
        var correlation = CorrelationIdFunction is null
            ? null
            : await context.GetRequiredService<IExpressionEvaluator>()
                .EvaluateAsync(CorrelationIdFunction, context.ExpressionExecutionContext, new() { Arguments = input });
        var properties = new Dictionary<string, object> { ["ParentInstanceId"] = parent, ["WaitForCompletion"] = true };
        var request = new DispatchWorkflowDefinitionRequest(child.Identity.Id)
        {
            InstanceId = context.GetRequiredService<IIdentityGenerator>().GenerateId(),
            ParentWorkflowInstanceId = parent,
            CorrelationId = correlation,
            Input = ChildWorkflows.InputOf(context, child, [.. input, .. context.Get(Input) ?? new Dictionary<string, object>()]),
            Properties = properties,
        };
        await context.GetRequiredService<IWorkflowDispatcher>().DispatchAsync(request, null, context.CancellationToken);
        return request.InstanceId;
    }

    private static object? Plain(JsonNode? node) => node?.GetValueKind() switch
    {
        JsonValueKind.Object => node.AsObject().ToDictionary(field => field.Key, field => Plain(field.Value)),
        JsonValueKind.Array => node.AsArray().Select(Plain).ToList(),
        JsonValueKind.String => (string?)node,
        JsonValueKind.Number => (double)node,
        _ => (bool?)node,
    };

    private async ValueTask OnChildEndedAsync(ActivityExecutionContext context)
    {
        var items = JsonNode.Parse(context.Get(ItemsProperty) ?? "[]")!.AsArray();
        var next = context.Get(NextProperty);
        if (next < items.Count)
        {
            context.Set(NextProperty, next + 1);
            await StartAsync(context, Plain(items[next])!);
            return;
        }

        // The bookmark that led here is removed after this method.
        if (context.Bookmarks.Count() == 1)
            await context.CompleteActivityWithOutcomesAsync("Completed", "Done");
    }
}
