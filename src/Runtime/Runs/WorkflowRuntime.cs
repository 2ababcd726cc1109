using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Execution;
using Masterplan.Runtime.Execution.Triggers;
using Masterplan.Runtime.Json;
using Masterplan.Runtime.Store;

namespace Masterplan.Runtime.Runs;

internal sealed partial class WorkflowRuntime(
    IServiceProvider services,
    RuntimeStore store,
    WorkflowGraphs graphs,
    RunQueue queue,
    VersionChanges versions,
    RunEventHub events,
    TriggerNotifications notifications,
    StoreHealth health,
    RuntimeOptions options,
    TimeProvider time) : IWorkflowRuntime, IDisposable
{
    // Larger transactions would delay the steps of active runs.
    private const int MaxStartsPerWrite = 8;

    // Limits concurrent starts, to leave connections and the writer to active runs.
    private readonly SemaphoreSlim _starting = new(16);

    public void Dispose() => _starting.Dispose();

    public async Task<string> StartAsync(StartRequest request, CancellationToken cancellationToken = default) =>
        (await LimitStartsAsync(
            async () => await StartAsync(request, await DefinitionAsync(request, cancellationToken), 1), cancellationToken))[0];

    public async Task<IReadOnlyList<string>> StartManyAsync(StartRequest request, int count, CancellationToken cancellationToken = default)
    {
        var definition = await LimitStartsAsync(() => DefinitionAsync(request, cancellationToken), cancellationToken);
        // A refusal must not affect other runs of the same write.
        var isFree = request.ExclusiveWith.Count == 0
            && (await graphs.GetAsync(definition.Id)).Workflow.Activation == ActivationStrategy.Always;
        var started = new List<string>(count);
        while (started.Count < count)
            started.AddRange(await LimitStartsAsync(
                () => StartAsync(request, definition, isFree ? Math.Min(MaxStartsPerWrite, count - started.Count) : 1), cancellationToken));
        return started;
    }

    public async Task<int> PublishEventAsync(
        string eventName, object? payload = null, string? correlationId = null, string? instanceId = null,
        CancellationToken cancellationToken = default)
    {
        var published = EventPublication.Of(eventName, payload, correlationId, instanceId) with { Starter = options.CurrentStarter() };
        var now = time.GetUtcNow();
        var outcome = await store.WriteAsync(session =>
        {
            AddressedEvents.CheckRun(session, published);
            return EventPublication.Publish(session, published, now);
        });
        notifications.Notify(outcome);
        if (outcome is { Resumed: [], Started: [], Early: [], Full: [var full, ..] })
            throw new RunStateException(full, $"The event '{eventName}' was not delivered: run '{full}' has too many unused events. "
                + "Send it again when the run waits for it.");
        return outcome.Resumed.Count + outcome.Started.Count;
    }

    public async Task<WorkflowInstance> WaitAsync(string instanceId, CancellationToken cancellationToken = default)
    {
        // A run that finishes or suspends publishes an event of its own. Other events are irrelevant here.
        using var subscription = events.Subscribe(runEvent => runEvent.EventName.StartsWith("Workflow", StringComparison.Ordinal));
        while (true)
        {
            if (health.Failure.IsCompleted)
                throw await health.Failure;
            if (await SettledAsync(instanceId, cancellationToken) is { } settled)
                return settled;
            await ChangeAsync(subscription.Reader, cancellationToken);
        }
    }

    /// <summary>Whether <see cref="WaitAsync"/> would return now. A run that cannot be executed counts too.</summary>
    public async Task<bool> HasSettledAsync(string instanceId) =>
        health.StuckBy(instanceId) is not null || await SettledAsync(instanceId, CancellationToken.None) is not null;

    private async Task<T> LimitStartsAsync<T>(Func<Task<T>> start, CancellationToken cancellationToken)
    {
        await _starting.WaitAsync(cancellationToken);
        try
        {
            return await start();
        }
        finally
        {
            _starting.Release();
        }
    }

    private async Task<List<string>> StartAsync(StartRequest request, DefinitionRow definition, int count)
    {
        var activation = (await graphs.GetAsync(definition.Id)).Workflow.Activation;
        var input = request.Input.ToDictionary(pair => pair.Key, pair => Values.Plain(pair.Value));
        RunStarter.Set(input, request.Starter ?? options.CurrentStarter());
        var created = Enumerable.Range(0, count).Select(_ => InstanceFactory.Create(RowOf(request, definition), input)).ToList();
        var started = await store.WriteAsync(session => created.ConvertAll(instance => Start(session, request, activation, instance)));
        if (request.IsSkipped)
            return started;

        foreach (var instance in created.Where(instance => started.Contains(instance.Row.Id)))
            events.Publish(RunEvent.OfInstance(instance.Row, "WorkflowStarted", instance.Row.CreatedAt));
        foreach (var id in started)
            queue.Signal(id);
        return started;
    }

    private InstanceRow RowOf(StartRequest request, DefinitionRow definition)
    {
        var id = IdentityGenerator.GenerateId();
        return new()
        {
            Id = id,
            DefinitionId = definition.DefinitionId,
            DefinitionVersionId = definition.Id,
            Version = definition.Version,
            CorrelationId = request.CorrelationId,
            Name = request.Name,
            RootInstanceId = id,
            IdempotencyKey = request.IdempotencyKey,
            TriggerActivityId = request.TriggerActivityId,
            CreatedAt = time.GetUtcNow(),
        };
    }

    private static string Start(WriteSession session, StartRequest request, ActivationStrategy activation, NewInstance created)
    {
        if (request.IdempotencyKey is { } key)
        {
            session.Exclude($"idempotency key {key}");
            if (session.Scalar("SELECT Id FROM Instances WHERE IdempotencyKey=@p0", key) is string known)
                return known;
        }

        if (session.IsRepeat && session.Scalar("SELECT Id FROM Instances WHERE Id=@p0", created.Row.Id) is string started)
            return started;
        if (request.IsSkipped)
        {
            SkippedRun.Add(session, created);
            return created.Row.Id;
        }

        if (request.CorrelationId is { } correlationId && request.ExclusiveWith.Count > 0)
        {
            session.Exclude($"activation of {correlationId}");
            foreach (var definitionId in request.ExclusiveWith)
                if (session.Scalar(
                    "SELECT Id FROM Instances WHERE CorrelationId=@p0 AND DefinitionId=@p1 AND Status=0", correlationId,
                    definitionId) is string running)
                    throw new AlreadyRunningException(request.DefinitionId, correlationId, running, definitionId);
        }

        created = created with { Activation = activation };
        ActivationRule.Check(session, created, siblings: []);
        session.Add(CheckpointStatements.Of(created));
        StartQueue.Enter(session, created);
        return created.Row.Id;
    }

    private async Task ChangeAsync(ChannelReader<RunEvent> reader, CancellationToken cancellationToken)
    {
        var arrival = reader.WaitToReadAsync(cancellationToken).AsTask();
        // Messages from other hosts may be lost, so this also polls.
        var pause = TimeSpan.FromSeconds(Math.Clamp(options.WatchPeriod.TotalSeconds, 1, 30));
        var first = await Task.WhenAny(arrival, health.Failure, Task.Delay(pause, time, cancellationToken));
        if (first == health.Failure)
            throw await health.Failure;
        if (first != arrival)
            return;
        if (!await arrival)
            throw new OperationCanceledException("The runtime has stopped.", cancellationToken);
        while (reader.TryRead(out _))
        {
        }
    }

    private Task<DefinitionRow> DefinitionAsync(StartRequest request, CancellationToken cancellationToken) =>
        graphs.RowAsync(request.DefinitionId, request.DefinitionVersionId, cancellationToken);

    private async Task<WorkflowInstance?> SettledAsync(string instanceId, CancellationToken cancellationToken)
    {
        await using var context = store.Read();
        await using var snapshot = await store.SnapshotAsync(context, cancellationToken);
        var row = await store.Queries.Instance(context, instanceId) ?? throw new RunNotFoundException(instanceId);
        if (row.Status != WorkflowStatus.Finished && health.StuckBy(instanceId) is { } error)
            throw new RunStateException(instanceId, $"Run '{instanceId}' cannot be executed: {error.Message}");
        if (row.Status == WorkflowStatus.Finished || await IsAtRestAsync(context, row, cancellationToken))
            return row.ToInstance();
        return null;
    }

    private async Task<bool> IsAtRestAsync(RuntimeDbContext context, InstanceRow row, CancellationToken cancellationToken)
    {
        if (!await store.Queries.IsHeldUp(context, row.RootInstanceId))
            return false;
        var tree = (await WorkflowInstances.TreeAsync(context, row.Id, cancellationToken)).Prepend(row)
            .Where(member => member.Status == WorkflowStatus.Running).ToList();
        if (!tree.Exists(member => member.IsPaused || member.IncidentCount > 0))
            return false;
        if (tree.Exists(member => !member.IsPaused && (member.IsRunnable || member.LeaseUntil is not null)))
            return false;
        var active = tree.Where(member => !member.IsPaused).Select(member => member.Id).ToList();
        var all = tree.ConvertAll(member => member.Id);
        return !await context.Bookmarks.AnyAsync(bookmark => bookmark.DueAt != null && bookmark.Name != TimeLimits.BookmarkName
            && active.Contains(bookmark.InstanceId), cancellationToken)
            && !await context.WorkItems.AnyAsync(
                item => active.Contains(item.InstanceId) || (all.Contains(item.InstanceId) && item.Kind != WorkItemKind.ChildEnded
                    && item.Kind != WorkItemKind.ResumeBookmark), cancellationToken);
    }
}
