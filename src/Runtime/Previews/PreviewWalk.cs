using System.Runtime.ExceptionServices;
using Masterplan.Runtime.Activities;
using Masterplan.Runtime.Activities.Http;
using Masterplan.Runtime.Activities.Scheduling;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Execution;
using Masterplan.Runtime.Json;
using Masterplan.Runtime.Store;

namespace Masterplan.Runtime.Previews;

/// <summary>Executes the flow of instances whose checkpoints are never committed.</summary>
internal sealed class PreviewWalk(IServiceProvider services, IStepVisitor visitor, CancellationToken cancellationToken)
{
    private const int ChildrenAtOnce = 16;
    private const int MostDepth = 32;

    /// <summary>A loop that waits for the result of a step which is not executed would never end.</summary>
    private const int MostRepeats = 500;

    private ExceptionDispatchInfo? _abort;
    private ActivityExecutionContext? _tested;
    private bool _hasStoodIn;

    /// <summary>Returns the item that informs the parent of the end, if the parent waits.</summary>
    public async Task<WorkItemRow?> RunAsync(NewInstance instance, int depth)
    {
        var workflow = await LoadAsync(instance);
        workflow.Missing = new();
        await WalkAsync(workflow, depth);

        workflow.FinishReason = FinishReason.Finished;
        InstanceEnding.Finish(workflow);
        return workflow.Checkpoint.WorkItems.FirstOrDefault();
    }

    public async Task<TestedStep> TestAsync(ActivityExecutionContext step)
    {
        _tested = step;
        await WalkAsync(step.WorkflowExecutionContext, depth: 0);

        var outputs = step.AssumesOutputs ? [] : step.OutputValues;
        var outcomes = _hasStoodIn ? null : (step.Result as Outcomes)?.Names;
        return new(step.ActivityState, outputs, [.. outcomes ?? []])
        {
            WasExecuted = !_hasStoodIn,
            Waits = step.Bookmarks.Any(),
            Error = step.Exception?.Message,
            MissingOutput = step.MissingOutput,
        };
    }

    private async Task WalkAsync(WorkflowExecutionContext workflow, int depth)
    {
        var invoker = InvokerOf(workflow);
        var repeats = new Dictionary<string, int>(StringComparer.Ordinal);

        while (workflow is { FinishReason: FinishReason.None, Pending.Count: > 0 })
        {
            cancellationToken.ThrowIfCancellationRequested();
            var next = workflow.Pending.Values.First();
            repeats[next.NodeId] = repeats.GetValueOrDefault(next.NodeId) + 1;
            if (repeats[next.NodeId] > MostRepeats || depth > MostDepth)
            {
                visitor.GiveUp(StepOf(next), "It is repeated without end.");
                break;
            }

            workflow.Missing!.BeginStep();
            await invoker.ExecuteAsync(next);
            if (next.MissingOutput is not null && next.Exception is null && ChoosesWay(next.Activity))
                visitor.Guess(StepOf(next), next.MissingOutput);
            await SettleAsync(workflow, invoker, depth);
        }
    }

    private static VisitedStep StepOf(ActivityExecutionContext context) =>
        new(context.WorkflowExecutionContext.DefinitionId, context.DisplayName, context.Activity.Type);

    /// <summary>Such activities change only their own run.</summary>
    private static bool IsFlow(Activity activity) => activity
        is IRoutes or IScope or ITerminal
        or Workflow or WorkflowDefinitionActivity or FlowSwitch or FlowNode or Fault or Always or LimitRunTime
        or WorkflowDispatch or BulkDispatchWorkflows
        or SetVariable or SetOutput or SetName or Correlate or RunJavaScript or RunCSharp;

    private static bool ChoosesWay(Activity activity) => activity is IRoutes or IScope or FlowSwitch or BulkDispatchWorkflows;

    private static void NoteMissingOutputs(ActivityExecutionContext step)
    {
        var missing = step.ActivityDescriptor.Outputs.Where(output => step.AssumesOutputs || !step.OutputValues.ContainsKey(output.Name));
        foreach (var output in missing)
            step.WorkflowExecutionContext.Missing!.Add(step.ActivityNode, output, step);
    }

    /// <summary>The way of a step that succeeds, as far as the flowchart shows it.</summary>
    private static string[] OutcomesOf(ActivityExecutionContext context)
    {
        if (context.ActivityNode.Handling is { } handling && context.Activity is not FlowSendHttpRequest)
            return handling.Verdict.Success;

        var flowchart = context.ParentActivityExecutionContext?.Activity as Flowchart;
        var ports = (flowchart?.Connections ?? [])
            .Where(one => one.Source == context.Activity.Id)
            .Select(one => one.SourcePort ?? "Done")
            .ToList();

        var success = ports.Find(port => port is ['2', _, _]);
        if (success is null && !ports.Contains("Done"))
            success = ports.FirstOrDefault();

        return success is null ? ["Done"] : [success, "Done"];
    }

    private ActivityInvoker InvokerOf(WorkflowExecutionContext workflow) => new(
        workflow,
        services.GetRequiredService<RuntimeStore>().Engine,
        services.GetRequiredService<RuntimeOptions>(),
        services.GetRequiredService<RunEventHub>())
    {
        StandIn = VisitAsync,
    };

    private async Task<WorkflowExecutionContext> LoadAsync(NewInstance instance)
    {
        var row = instance.Row;
        var graph = await services.GetRequiredService<ChildDispatcher>().GraphAsync(row.DefinitionVersionId);
        var parts = instance.Parts.Select(part => new InstancePart
        {
            InstanceId = row.Id,
            Key = part.Key,
            Json = part.Value,
        });

        return InstanceRestorer.Restore(new(row, [.. parts], [], []), graph, services, cancellationToken);
    }

    private async ValueTask VisitAsync(ActivityExecutionContext context)
    {
        var isTested = context == _tested && context.Activity is HttpRequestActivity or WriteLine or FailRun;
        if (isTested || IsFlow(context.Activity) || context is { Activity: ScheduledTrigger, IsTriggerOfWorkflow: true })
        {
            await context.Activity.InvokeAsync(context);
            return;
        }

        _hasStoodIn = true;
        try
        {
            await visitor.VisitAsync(context, StepOf(context));
        }
        catch (Exception exception)
        {
            _abort = ExceptionDispatchInfo.Capture(exception);
        }

        if (context.Activity is IComposite composite)
        {
            await composite.ScheduleAsync(context);
            return;
        }

        NoteMissingOutputs(context);
        await context.CompleteActivityWithOutcomesAsync(OutcomesOf(context));
    }

    /// <summary>Reports what the last step has left, and walks the children that it has started.</summary>
    private async Task SettleAsync(WorkflowExecutionContext workflow, ActivityInvoker invoker, int depth)
    {
        while (true)
        {
            _abort?.Throw();
            var checkpoint = workflow.Checkpoint;
            workflow.BeginCheckpoint();
            Report(checkpoint, workflow.Missing!.OfStep);
            if (checkpoint.Children.Count == 0)
                return;

            foreach (var end in await RunAllAsync(checkpoint.Children, depth + 1))
            {
                var waiting = workflow.BookmarkList.Find(bookmark => bookmark.ActivityInstanceId == end?.TargetId);
                if (waiting is null)
                    continue;

                var payload = RuntimeJson.Deserialize<Dictionary<string, object?>>(end!.Payload!);
                await invoker.ResumeAsync(waiting, payload);
            }
        }
    }

    private async Task<WorkItemRow?[]> RunAllAsync(List<NewInstance> children, int depth)
    {
        using var turns = new SemaphoreSlim(ChildrenAtOnce);
        return await Task.WhenAll(children.Select(async child =>
        {
            await turns.WaitAsync(cancellationToken);
            try
            {
                return await RunAsync(child, depth);
            }
            finally
            {
                turns.Release();
            }
        }));
    }

    private void Report(Checkpoint checkpoint, string? missingOutput)
    {
        var warnings = checkpoint.Journal.Where(entry => entry is { EventName: "Warning", Message: not null });
        foreach (var warning in warnings)
            visitor.Warn(warning.Message!);

        foreach (var incident in checkpoint.NewIncidents)
        {
            var step = new VisitedStep(checkpoint.Instance.DefinitionId, incident.DisplayName, incident.ActivityType);
            visitor.GiveUp(step with { MissingOutput = missingOutput }, incident.Message);
        }
    }
}
