using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Json;
using Masterplan.Runtime.Store;

namespace Masterplan.Runtime.Activities;

/// <summary>The ids of dispatched runs derive from the activity execution, so that repeating the step creates no duplicates.</summary>
internal class ChildDispatcher(RuntimeStore store, WorkflowGraphs graphs, RuntimeOptions options)
{
    public virtual Task<DefinitionRow> PublishedAsync(string definitionId) =>
        graphs.RowAsync(definitionId, versionId: null, CancellationToken.None);

    /// <summary>A child for which nobody waits is a run of its own, and gets the published version.</summary>
    public virtual async Task<DefinitionRow> CalledAsync(ActivityExecutionContext caller, string definitionId, bool waits)
    {
        if (!waits)
            return await PublishedAsync(definitionId);

        await using var context = store.Read();
        var replaced = VersionPins.Replaced(context, caller.WorkflowExecutionContext.Instance.RootInstanceId);
        return await replaced.FirstOrDefaultAsync(row => row.DefinitionId == definitionId) ?? await PublishedAsync(definitionId);
    }

    public virtual Task<WorkflowGraph> GraphAsync(string versionId) => graphs.GetAsync(versionId);

    /// <summary>Throws <see cref="AlreadyRunningException"/> if the activation strategy does not allow the run.</summary>
    public async Task<string> DispatchAsync<TValue>(
        ActivityExecutionContext context, DefinitionRow definition, string? correlationId, IEnumerable<KeyValuePair<string, TValue>>? input,
        bool waits, int index = 0)
    {
        var workflow = context.WorkflowExecutionContext;
        var child = (await GraphAsync(definition.Id)).Workflow;
        var activation = child.Activation;
        var id = InstanceFactory.Hash($"{workflow.Id}|{context.Id}|{context.State.Retries}|{index}");
        var values = (input ?? []).ToDictionary(pair => pair.Key, pair => Values.Plain(pair.Value));
        values.TryAdd("ParentInstanceId", workflow.Id);
        RunStarter.Set(values, waits ? RunStarter.Of(workflow) : RunStarter.ToPassOn(context));
        if (waits && options.InheritedInput is { } inherit)
            foreach (var (name, value) in inherit(context, child.Inputs.Select(declared => declared.Name), values.Keys))
                values.TryAdd(name, value);
        var row = new InstanceRow
        {
            Id = id,
            DefinitionId = definition.DefinitionId,
            DefinitionVersionId = definition.Id,
            Version = definition.Version,
            CorrelationId = string.IsNullOrEmpty(correlationId) ? null : correlationId,
            Name = options.NamingInput is { } naming ? values.GetValueOrDefault(naming) as string : null,
            ParentInstanceId = workflow.Id,
            ParentActivityInstanceId = waits ? context.Id : null,
            RootInstanceId = waits ? workflow.Instance.RootInstanceId : id,
            ChildIndex = index,
            CreatedAt = workflow.Now,
        };
        var run = InstanceFactory.Create(row, values) with { Activation = activation };
        if (activation != ActivationStrategy.Always)
            await CheckAsync(workflow, run);
        workflow.Checkpoint.Children.Add(Lineage.Below(workflow, waits).AddTo(run));
        return id;
    }

    private Task<bool> CheckAsync(WorkflowExecutionContext workflow, NewInstance run)
    {
        var (activation, definitionId, correlationId) = (run.Activation, run.Row.DefinitionId, run.Row.CorrelationId);
        var sibling = workflow.Checkpoint.Children.Find(child => activation switch
        {
            ActivationStrategy.Singleton => child.Row.DefinitionId == definitionId,
            ActivationStrategy.Correlation => correlationId is not null && child.Row.CorrelationId == correlationId,
            _ => correlationId is not null && child.Row.CorrelationId == correlationId && child.Row.DefinitionId == definitionId,
        });
        if (sibling is not null && !StartQueue.Applies(activation, correlationId))
            throw new AlreadyRunningException(definitionId, correlationId, sibling.Row.Id, sibling.Row.DefinitionId);
        return store.WriteAsync(session =>
        {
            ActivationRule.Check(session, run, workflow.Checkpoint.Children);
            return true;
        });
    }

    public async Task<HashSet<int>> FinishedIndexesAsync(ActivityExecutionContext activity)
    {
        if (activity.State.Retries == 0)
            return [];
        await using var context = store.Read();
        return [.. await Finished(context, activity.Id).Select(row => row.ChildIndex).ToListAsync()];
    }

    public async Task<List<object?>> OutputsAsync(ActivityExecutionContext activity)
    {
        await using var context = store.Read();
        var rows = await Finished(context, activity.Id)
            .OrderBy(row => row.ChildIndex)
            .Select(row => context.Parts.Where(part => part.InstanceId == row.Id && part.Key == PartKeys.Output).Select(part => part.Json)
                .FirstOrDefault())
            .ToListAsync();
        return rows.ConvertAll(json => json is null ? new Dictionary<string, object?>() : RuntimeJson.Deserialize<object>(json));
    }

    private static IQueryable<InstanceRow> Finished(RuntimeDbContext context, string activityInstanceId) =>
        context.Instances.AsNoTracking().Where(
            row => row.ParentActivityInstanceId == activityInstanceId && row.SubStatus == WorkflowSubStatus.Finished);
}
