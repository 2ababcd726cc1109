using System.Text.Json.Nodes;
using Masterplan.Runtime.Activities;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Execution;
using Masterplan.Runtime.Store;
using Masterplan.Runtime.Store.Engines;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Runtime.Tests.Activities.Drawings;

/// <summary>
/// Like <see cref="DrawingRun"/>, but its checkpoints go into a dictionary, which is much cheaper than the database.
/// A crash restores the run from their JSON.
/// </summary>
internal sealed class MemoryRun
{
    private readonly IServiceProvider _services;
    private readonly WorkflowGraph _graph;
    private readonly InstanceRow _row = new() { Id = "run", DefinitionId = "drawing", DefinitionVersionId = "1", RootInstanceId = "run" };
    private readonly Dictionary<string, string> _parts;

    public MemoryRun(IServiceProvider services, JsonObject definition)
    {
        _services = services;
        _graph = Get<DefinitionReader>().Read(definition);
        _parts = new(InstanceFactory.Create(_row, new Dictionary<string, object?>()).Parts);
        PublishingChecks.Faults(definition, _graph, Get<DefinitionReader>()).ShouldBeEmpty();
    }

    public async Task<List<string>> TraceAsync(int seed, double crashChance)
    {
        var (trace, crashes) = (new RunTrace(seed), new Random(seed));
        var workflow = Restore([]);
        while (!trace.IsEndless && (StepOrder.Next(workflow) is not null || trace.HasWaiting))
        {
            var invoker = new ActivityInvoker(workflow, Get<StoreEngine>(), Get<RuntimeOptions>(), Get<RunEventHub>());
            if (StepOrder.Next(workflow) is { } next)
                await invoker.ExecuteAsync(next);
            else
                await ContinueAsync(workflow, invoker, trace.ChooseWaiting());
            var unwinder = new RunUnwinder(workflow, invoker, Get<RuntimeStore>());
            do
            {
                while (unwinder.NextBody is { } body)
                    await unwinder.EndAsync(body);
                await unwinder.SettleAsync();
            }
            while (unwinder.NextBody is not null && workflow.FinishReason == FinishReason.None);
            Commit(workflow, trace);
            if (crashes.NextDouble() < crashChance)
                workflow = Restore(workflow.BookmarkList);
        }

        return trace.Entries;
    }

    private static async Task ContinueAsync(WorkflowExecutionContext workflow, ActivityInvoker invoker, RunEvent waiting)
    {
        var step = workflow.Contexts[waiting.ActivityInstanceId!];
        var end = new ChildEnd("child", WorkflowStatus.Finished, WorkflowSubStatus.Finished, [], 0);
        if (waiting.EventName == "Suspended")
            await invoker.ResumeAsync(step.Bookmarks.Single(), new Dictionary<string, object?> { [ChildEnd.InputKey] = end });
        else if (waiting.Message == nameof(PlannedStep.FailsOnce))
            workflow.Requeue(step);
        else
            await invoker.SkipAsync(step);
    }

    private void Commit(WorkflowExecutionContext workflow, RunTrace trace)
    {
        if (workflow.FinishReason != FinishReason.None)
            InstanceEnding.Finish(workflow);
        workflow.Seal();
        foreach (var (key, json) in workflow.Checkpoint.Parts)
            if (json is null)
                _parts.Remove(key);
            else
                _parts[key] = json;
        workflow.StoredParts.UnionWith(_parts.Keys);
        workflow.Checkpoint.Events.ForEach(trace.Note);
        workflow.BeginCheckpoint();
    }

    private WorkflowExecutionContext Restore(List<Bookmark> bookmarks)
    {
        var parts = _parts.Select(part => new InstancePart { InstanceId = _row.Id, Key = part.Key, Json = part.Value });
        var workflow = InstanceRestorer.Restore(new(_row, [.. parts], [], []), _graph, _services, CancellationToken.None);
        workflow.BookmarkList.AddRange(bookmarks);
        return workflow;
    }

    private T Get<T>()
        where T : notnull => _services.GetRequiredService<T>();
}
