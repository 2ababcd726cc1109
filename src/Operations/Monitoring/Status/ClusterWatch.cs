using Masterplan.Activities.Clusters.Records;
using Masterplan.Operations.Catalog;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Runs;

namespace Masterplan.Operations.Monitoring.Status;

/// <summary>Looks at a cluster once for all who ask, and never while nobody asks.</summary>
internal sealed class ClusterWatch(ClusterRegistry registry, ClusterStatusReader reader, IWorkflowInstances instances, TimeProvider clock)
{
    private readonly ConcurrentDictionary<string, LastLook> _looks = new(StringComparer.Ordinal);

    public async Task<IReadOnlyList<ClusterStatus>> AllAsync(CancellationToken cancellationToken)
    {
        var clusters = await registry.ListAsync(cancellationToken);
        var statuses = await Task.WhenAll(clusters.Select(cluster => FindAsync(cluster.Name, cancellationToken)));
        return statuses.OfType<ClusterStatus>().ToList();
    }

    public async Task<ClusterStatus?> FindAsync(string cluster, CancellationToken cancellationToken, bool isFresh = false)
    {
        if (await registry.FindAsync(cluster, cancellationToken) is not ClusterRow)
            return null;

        try
        {
            if (!isFresh)
                return await ReadFromLastLookAsync(cluster, cancellationToken);

            var look = await reader.LookAsync(cluster, earlier: null, cancellationToken);
            _looks.GetValueOrDefault(cluster)?.Replace(look);
            return await reader.ReadAsync(cluster, look, cancellationToken);
        }
        catch (Exception exception) when (ClusterFaults.IsOfOneCluster(exception, cancellationToken))
        {
            // Without a record, it was torn down meanwhile.
            if (await registry.FindAsync(cluster, cancellationToken) is not { } row)
                return null;

            return await reader.ReadBrokenAsync(row, exception, cancellationToken);
        }
    }

    private async Task<ClusterStatus> ReadFromLastLookAsync(string cluster, CancellationToken cancellationToken)
    {
        var last = _looks.GetOrAdd(cluster, _ => new(earlier => reader.LookAsync(cluster, earlier, default), clock));
        var ended = new InstanceFilter
        {
            CorrelationId = cluster,
            DefinitionIds = [.. ClusterWorkflows.Ids],
            Status = WorkflowStatus.Finished,
            OrderBy = InstanceOrder.Finished,
            Take = 1,
        };
        last.NoteEndedRun((await instances.ListAsync(ended, cancellationToken)).Items is [var newest] ? newest.Id : null);
        return await reader.ReadAsync(cluster, await last.GetAsync(cancellationToken), cancellationToken);
    }

    private sealed class LastLook(Func<ClusterLook?, Task<ClusterLook>> look, TimeProvider clock)
    {
        private static readonly TimeSpan Fresh = TimeSpan.FromSeconds(5);

        /// <summary>An older result is only shown if the next look takes longer than the patience.</summary>
        private static readonly TimeSpan Usable = TimeSpan.FromSeconds(90);

        private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

        private readonly Lock _lock = new();
        private Task<ClusterLook>? _looking;
        private ClusterLook? _seen;
        private DateTimeOffset _at;
        private long _looks;
        private string? _endedRun;

        /// <summary>Callers get the last result while the next look runs.</summary>
        public async Task<ClusterLook> GetAsync(CancellationToken cancellationToken)
        {
            var (looking, seen, age) = Begin();
            if (seen is null)
                return await looking!.WaitAsync(cancellationToken);
            if (age <= Usable)
                return seen;

            Task waiting = looking!.WaitAsync(Patience, clock, cancellationToken);
            await waiting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return looking.IsCompletedSuccessfully ? await looking : seen;
        }

        /// <summary>An earlier look lacks what the run has repaired or added, so the run's end outdates it.</summary>
        public void NoteEndedRun(string? run)
        {
            lock (_lock)
            {
                if (run == _endedRun)
                    return;

                (_endedRun, _at, _looking) = (run, DateTimeOffset.MinValue, null);
                _looks++;
            }
        }

        public void Replace(ClusterLook fresh)
        {
            lock (_lock)
            {
                (_seen, _at, _looking) = (fresh, clock.GetUtcNow(), null);
                _looks++;
            }
        }

        private (Task<ClusterLook>? Looking, ClusterLook? Seen, TimeSpan Age) Begin()
        {
            lock (_lock)
            {
                var age = clock.GetUtcNow() - _at;
                if (_looking is null && (age > Fresh || _seen is null))
                {
                    var number = ++_looks;
                    var earlier = _at == DateTimeOffset.MinValue ? null : _seen;
                    _looking = Task.Run(() => LookAsync(number, earlier), CancellationToken.None);
                }

                return (_looking, _seen, age);
            }
        }

        private async Task<ClusterLook> LookAsync(long number, ClusterLook? earlier)
        {
            ClusterLook? seen = null;
            try
            {
                return seen = await look(earlier);
            }
            finally
            {
                lock (_lock)
                {
                    if (number == _looks)
                        (_seen, _at, _looking) = (seen, clock.GetUtcNow(), null);
                }
            }
        }
    }
}
