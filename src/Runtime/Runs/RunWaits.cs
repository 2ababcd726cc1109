using Masterplan.Runtime.Activities.Http;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Execution;
using Masterplan.Runtime.Store;

namespace Masterplan.Runtime.Runs;

/// <summary>
/// One loop serves all waiting callers, and runs only while there are any. Events make it read a run at once.
/// It also polls, because messages from other hosts may be lost.
/// </summary>
internal sealed class RunWaits(RuntimeStore store, WorkflowRuntime runtime, RunEventHub events, TimeProvider time, ILogger<RunWaits> log)
    : IRunResults
{
    private const int RunsPerQuery = 500;
    private const string ResponseType = $"Elsa.{nameof(WriteHttpResponse)}";

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, List<Waiter>> _waiters = new(StringComparer.Ordinal);
    private readonly HashSet<string> _changed = new(StringComparer.Ordinal);
    private TaskCompletionSource _change = NewSignal();
    private bool _isLooping;

    public Task<KeptResult?> FindAsync(string instanceId, CancellationToken cancellationToken) =>
        KeptResult.FindAsync(store, instanceId, cancellationToken);

    public async Task WaitAsync(string instanceId, AwaitedAnswer? answer, CancellationToken cancellationToken)
    {
        var waiter = new Waiter(answer, NewSignal());
        Add(instanceId, waiter);
        try
        {
            await waiter.End.Task.WaitAsync(cancellationToken);
        }
        finally
        {
            Remove(instanceId, waiter);
        }
    }

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private void Add(string run, Waiter waiter)
    {
        lock (_lock)
        {
            if (!_waiters.TryAdd(run, [waiter]))
                _waiters[run].Add(waiter);
            NoteChange(run);
            if (_isLooping)
                return;
            _isLooping = true;
        }

        _ = Task.Run(LoopAsync, CancellationToken.None);
    }

    private void Remove(string run, Waiter waiter)
    {
        lock (_lock)
        {
            _waiters[run].Remove(waiter);
            if (_waiters[run].Count == 0)
                _waiters.Remove(run);
            if (_waiters.Count == 0)
                _change.TrySetResult();
        }
    }

    private void NoteChange(string run)
    {
        lock (_lock)
        {
            if (_waiters.ContainsKey(run) && _changed.Add(run))
                _change.TrySetResult();
        }
    }

    /// <summary>As the filter of a subscription, it keeps no event.</summary>
    private bool Notice(RunEvent happened)
    {
        if (happened.ActivityId is null || happened.ActivityType == ResponseType)
        {
            NoteChange(happened.InstanceId);
            NoteChange(happened.RootInstanceId);
        }

        return false;
    }

    private async Task LoopAsync()
    {
        using var subscription = events.Subscribe(Notice);
        var polledAt = time.GetTimestamp();
        while (true)
        {
            var polls = time.GetElapsedTime(polledAt) >= Period;
            if (polls)
                polledAt = time.GetTimestamp();
            if (TakeDue(polls) is not var (runs, nextChange))
                return;

            foreach (var batch in runs.Chunk(RunsPerQuery))
                await TryReleaseAsync(batch);
            await nextChange.WaitAsync(Period, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Null ends the loop.</summary>
    private (List<string> Runs, Task NextChange)? TakeDue(bool polls)
    {
        lock (_lock)
        {
            List<string> runs = polls ? [.. _waiters.Keys] : [.. _changed];
            _changed.Clear();
            _change = NewSignal();
            _isLooping = _waiters.Count > 0;
            return _isLooping ? (runs, _change.Task) : null;
        }
    }

    private async Task TryReleaseAsync(string[] runs)
    {
        try
        {
            await ReleaseAsync(runs);
        }
        catch (Exception exception)
        {
            // Others report an outage of the database. The next poll tries again, and each caller has a time limit.
            if (!IsOfDatabase(exception))
                log.LogWarning(exception, "The runs of {Count} waiting callers could not be read.", runs.Length);
        }
    }

    private async Task ReleaseAsync(string[] runs)
    {
        await using var context = store.Read();
        var unfinished = await context.Instances
            .Where(row => runs.Contains(row.Id) && row.Status == WorkflowStatus.Running)
            .Select(row => new
            {
                row.Id,
                HasIncident = context.Incidents.Any(one => one.RootInstanceId == row.RootInstanceId && one.ResolvedAt == null),
                HasAnswer = context.Parts.Any(
                    part => part.InstanceId == row.Id && (part.Key == PartKeys.FirstAnswer || part.Key == PartKeys.LaterAnswer)),
            })
            .ToDictionaryAsync(run => run.Id);

        foreach (var id in runs)
        {
            if (unfinished.TryGetValue(id, out var run))
                await ReleaseUnfinishedAsync(id, run.HasIncident, run.HasAnswer);
            else
                Release(WaitersOf(id));
        }
    }

    private async Task ReleaseUnfinishedAsync(string run, bool hasIncident, bool hasAnswer)
    {
        var waiters = WaitersOf(run);
        try
        {
            if (hasIncident && await runtime.HasSettledAsync(run))
                Release(waiters);
            else if (hasAnswer && waiters.Exists(waiter => waiter.Answer is not null))
                await ReleaseAnsweredAsync(run, waiters);
        }
        catch (Exception exception) when (!IsOfDatabase(exception))
        {
            // No wait makes the run readable. Its callers get the fault when they read its result.
            log.LogError(exception, "Run '{InstanceId}' cannot be read, so its callers stop waiting.", run);
            Release(waiters);
        }
    }

    private static void Release(List<Waiter> waiters) => waiters.ForEach(waiter => waiter.End.TrySetResult());

    private static bool IsOfDatabase(Exception? exception) =>
        exception is DbException or StoreException or TimeoutException || (exception is not null && IsOfDatabase(exception.InnerException));

    private async Task ReleaseAnsweredAsync(string run, List<Waiter> waiters)
    {
        if (await FindAsync(run, CancellationToken.None) is not { } result)
            return;

        foreach (var waiter in waiters.Where(waiter => waiter.Answer?.In(result) is not null))
            waiter.End.TrySetResult();
    }

    private List<Waiter> WaitersOf(string run)
    {
        lock (_lock)
            return [.. _waiters.GetValueOrDefault(run) ?? []];
    }

    private sealed record Waiter(AwaitedAnswer? Answer, TaskCompletionSource End);
}
