using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Store;

namespace Masterplan.Runtime.Execution.Hosts;

/// <summary>
/// Polls for work that nothing in this process has signalled: requests stored by other processes and, with several hosts, runs that no host
/// executes.
/// </summary>
internal sealed class WorkWatch(
    RuntimeStore store, RunQueue queue, WorkflowGraphs graphs, DefinitionChanges changes, StoreHealth health,
    StoreAvailability availability, DeclinedRuns declined, RuntimeOptions options, TimeProvider time) : IAsyncDisposable
{
    // Leaves time for the host that stored the work to start it.
    private static readonly TimeSpan Overdue = TimeSpan.FromMilliseconds(250);

    // The driver needs most of a minute to give up a server that keeps its connections open.
    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(10);
    private readonly CancellationTokenSource _stopping = new();

    // The position in the order of run ids. Hosts start at random positions, so that they rarely try to lease the same run.
    private string _after = RandomNumberGenerator.GetHexString(16, lowercase: true);
    private long? _definitionChanges;
    private Task _polling = Task.CompletedTask;

    private int Room => Math.Max(0, (2 * options.MaxConcurrency) - queue.Count);

    public void Start() => _polling = Task.Run(PollAsync, CancellationToken.None);

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _polling;
        _stopping.Dispose();
    }

    private async Task PollAsync()
    {
        try
        {
            while (true)
            {
                await Task.Delay(options.WatchPeriod, time, _stopping.Token);
                await TrySignalAsync();
            }
        }
        catch (OperationCanceledException)
        {
            // The host stops.
        }
    }

    private async Task TrySignalAsync()
    {
        try
        {
            await AnsweredAsync(SignalRequestsAsync());
            availability.CanRead();
            if (options.IsExclusive)
                return;
            await AnsweredAsync(SignalUnqueuedAsync());
            await SignalUnleasedAsync();
            await AnsweredAsync(CheckDefinitionsAsync());
        }
        catch (Exception e) when (e is not OperationCanceledException && !store.Engine.IsAway(e))
        {
            health.Report(e as StoreException ?? new StoreException(StoreFault.Other, $"Checking for work failed: {e.Message}", e));
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            availability.CannotRead(store.Engine.Translate(e));
            if (e is TimeoutException)
                store.Engine.DropConnections();
        }
    }

    private Task AnsweredAsync(Task query) => store.Engine.MayBeSilent ? query.WaitAsync(Silence, time, _stopping.Token) : query;

    private async Task SignalRequestsAsync()
    {
        await using var context = store.Read();
        var requests = await context.WorkItems.AsNoTracking()
            .Where(item => item.Kind != WorkItemKind.ChildEnded && item.Kind != WorkItemKind.ResumeBookmark)
            .Where(item => options.IsExclusive || context.Instances.Any(
                instance => instance.Id == item.InstanceId && instance.LeaseOwner == options.HostName))
            .Select(item => new { item.InstanceId, item.Kind })
            .ToListAsync(_stopping.Token);
        foreach (var request in requests)
        {
            queue.Signal(request.InstanceId);
            if (request.Kind == WorkItemKind.Cancel)
                queue.Interrupt(request.InstanceId);
        }
    }

    /// <summary>
    /// Runs that are leased to this host but not in its queue, because the database became unavailable during their execution.
    /// </summary>
    private async Task SignalUnqueuedAsync()
    {
        await using var context = store.Read();
        var leased =
            await context.Instances.Where(instance => instance.Status == WorkflowStatus.Running && instance.LeaseOwner == options.HostName
                && instance.LeaseUntil != null).Select(instance => instance.Id).ToListAsync(_stopping.Token);
        foreach (var instance in leased.Where(instance => !queue.Contains(instance) && health.StuckBy(instance) is null))
            queue.Signal(instance);
    }

    private async Task SignalUnleasedAsync()
    {
        while (Room is > 0 and var room)
        {
            var finding = FindUnleasedAsync(room);
            await AnsweredAsync(finding);
            var found = await finding;
            foreach (var instance in found.Where(instance => health.StuckBy(instance) is null && !declined.Contains(instance)))
                queue.Signal(instance);
            _after = found.Count < room ? "" : found[^1];
            if (found.Count < room)
                return;
            await Task.Delay(options.WatchPeriod / 10, time, _stopping.Token);
        }
    }

    private async Task<List<string>> FindUnleasedAsync(int most)
    {
        await using var context = store.Read();
        var now = time.GetUtcNow();
        var overdue = now - Overdue;
        var free = context.Instances.AsNoTracking()
            .Where(instance => instance.Status == WorkflowStatus.Running && (instance.LeaseUntil == null || instance.LeaseUntil < now)
                && string.Compare(instance.Id, _after) > 0);
        var runnable = free.Where(instance => instance.IsRunnable && !instance.IsPaused && instance.UpdatedAt < overdue).Select(
            instance => instance.Id);
        var requested = free.Where(instance => context.WorkItems.Any(item =>
            item.InstanceId == instance.Id && item.CreatedAt < overdue
                && (!instance.IsPaused || (item.Kind != WorkItemKind.ChildEnded && item.Kind != WorkItemKind.ResumeBookmark))))
                    .Select(instance => instance.Id);
        var due = free.Where(instance =>
            !instance.IsPaused && context.Bookmarks.Any(bookmark => bookmark.InstanceId == instance.Id && bookmark.DueAt < overdue))
                .Select(instance => instance.Id);
        return await runnable.Union(requested).Union(due).OrderBy(id => id).Take(most).ToListAsync(_stopping.Token);
    }

    private async Task CheckDefinitionsAsync()
    {
        var count = await store.DefinitionChangesAsync(_stopping.Token);
        if (_definitionChanges != count)
        {
            graphs.ForgetAll();
            changes.Note();
        }

        _definitionChanges = count;
    }
}
