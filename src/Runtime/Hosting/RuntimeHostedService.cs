using Masterplan.Runtime.Activities.Http;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Execution;
using Masterplan.Runtime.Execution.Hosts;
using Masterplan.Runtime.Runs;
using Masterplan.Runtime.Store;
using Microsoft.Extensions.Hosting;

namespace Masterplan.Runtime.Hosting;

internal sealed class RuntimeHostedService(
    RuntimeStore store, RunQueue queue, InstanceRunner runner, DueTimer timer, WorkWatch watch, HostLease lease,
    PublicationBackfill backfill, EndpointClosing closing, HostMeter meter, StoreAvailability availability, RuntimeOptions options,
    HttpSender sender, TimeProvider time) : IHostedService, IDisposable
{
    private readonly CancellationTokenSource _stopping = new();
    private readonly List<Task> _workers = [];

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        store.Open();
        lease.Start();
        // With several hosts, WorkWatch finds the runs that no host executes.
        if (options.IsExclusive)
        {
            await store.TakeOverAsync();
            await SignalUnfinishedAsync(cancellationToken);
        }

        await backfill.RunAsync(cancellationToken);
        await closing.RunAsync(cancellationToken);
        for (var i = 0; i < options.MaxConcurrency; i++)
            _workers.Add(Task.Run(WorkAsync, CancellationToken.None));
        await timer.StartAsync();
        watch.Start();
    }

    public async Task StopAsync(CancellationToken cancellationToken)
    {
        timer.Stop();
        await _stopping.CancelAsync();
        queue.Close();
        await sender.FinishAsync(options.RequestGrace, cancellationToken);
        var workers = Task.WhenAll(_workers);
        try
        {
            await workers.WaitAsync(options.StopGrace, time, cancellationToken);
        }
        catch (Exception e) when (e is TimeoutException or OperationCanceledException)
        {
            queue.InterruptAll();
            // An activity that ignores its cancellation runs again after the next start.
            await Task.WhenAny(workers, Task.Delay(options.StopGrace, time, CancellationToken.None));
        }

        await TryReleaseLeasesAsync();
    }

    public void Dispose()
    {
        meter.Dispose();
        _stopping.Dispose();
    }

    /// <summary>If the database is unavailable, the leases expire.</summary>
    private async Task TryReleaseLeasesAsync()
    {
        try
        {
            if (availability.WriteOutage is null)
                await lease.ReleaseAsync().WaitAsync(options.StopGrace, time);
        }
        catch (Exception e) when (e is TimeoutException or StoreException)
        {
            // The leases expire.
        }
    }

    private async Task SignalUnfinishedAsync(CancellationToken cancellationToken)
    {
        await using var context = store.Read();
        var runnable = context.Instances.Where(row => row.Status == WorkflowStatus.Running && row.IsRunnable && !row.IsPaused)
            .Select(row => row.Id);
        var requested = context.WorkItems.Select(item => item.InstanceId);
        foreach (var instance in await runnable.Union(requested).ToListAsync(cancellationToken))
            queue.Signal(instance);
    }

    private async Task WorkAsync()
    {
        await options.Begin.WaitAsync(_stopping.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await foreach (var slot in queue.Ready.ReadAllAsync())
        {
            // The store also contains everything in the queue.
            if (_stopping.IsCancellationRequested)
                return;
            await runner.RunAsync(slot, _stopping.Token);
            queue.Return(slot);
        }
    }
}
