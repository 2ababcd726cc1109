using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Execution.Triggers;
using Masterplan.Runtime.Store;

namespace Masterplan.Runtime.Execution;

internal sealed class ExecutionServices(
    RuntimeStore store, RunQueue queue, DueTimer timer, RunEventHub events, TriggerNotifications notifications, StoreHealth health,
    RunLimits limits, VersionChanges versions, TimeProvider time)
{
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);

    public RuntimeStore Store => store;

    public RunLimits Limits => limits;

    public VersionChanges Versions => versions;

    /// <summary>
    /// Commits, then notifies this host. If the database is unavailable, this retries the commit, so that the step does not run twice.
    /// </summary>
    public async Task CommitAsync(Checkpoint checkpoint, CancellationToken stopping)
    {
        while (!await TryCommitAsync(checkpoint))
            await Task.Delay(RetryAfter, time, stopping);

        health.Recovered();
        Notify(checkpoint);
    }

    private async Task<bool> TryCommitAsync(Checkpoint checkpoint)
    {
        try
        {
            await store.CommitAsync(checkpoint);
            return true;
        }
        catch (StoreException e) when (e is not LeaseLostException)
        {
            health.Report(e);
            return false;
        }
    }

    private void Notify(Checkpoint checkpoint)
    {
        if (checkpoint.Instance is { FinishedAt: { } ended } finished)
            RunTelemetry.Ended(finished, ended);
        foreach (var bookmark in checkpoint.NewBookmarks)
            if (bookmark.DueAt is { } due)
                timer.Expect(due);
        foreach (var child in checkpoint.Children)
            queue.Signal(child.Row.Id);
        foreach (var item in checkpoint.WorkItems)
            queue.Signal(item.InstanceId);
        foreach (var instance in checkpoint.Signals)
            queue.Signal(instance);
        foreach (var outcome in checkpoint.Published)
            notifications.Notify(outcome);
        foreach (var runEvent in checkpoint.Events)
            events.Publish(runEvent);
    }
}

/// <summary>Reports a failing store, so that callers who wait for a run get its error.</summary>
internal sealed class StoreHealth(ILogger<StoreHealth> log)
{
    private readonly ConcurrentDictionary<string, Exception> _stuck = new();
    private volatile TaskCompletionSource<StoreException> _failure = New();

    public Task<StoreException> Failure => _failure.Task;

    public void Report(StoreException error)
    {
        if (_failure.TrySetResult(error))
            log.LogCritical(error, "{Message}", error.Message);
    }

    public void Recovered()
    {
        if (_failure.Task.IsCompleted)
            _failure = New();
    }

    public void Stuck(string instanceId, Exception error) => _stuck[instanceId] = error;

    public Exception? StuckBy(string instanceId) => _stuck.GetValueOrDefault(instanceId);

    private static TaskCompletionSource<StoreException> New() => new(TaskCreationOptions.RunContinuationsAsynchronously);
}
