using System.Collections.Concurrent;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Exoscale;

namespace Masterplan.Activities.Backups;

/// <summary>
/// Decides when a generation must rise. That is known only in memory,
/// because a copy of the database from the middle of a run must not inherit the right to continue.
/// </summary>
internal sealed class Generations(TimeProvider clock) : IGenerations
{
    /// <summary>A copy that is older than this is behind, even within one run.</summary>
    private static readonly TimeSpan Term = TimeSpan.FromMinutes(1);

    /// <summary>A host relies on one look at the cloud for this long.</summary>
    private static readonly TimeSpan Fresh = TimeSpan.FromSeconds(1);

    /// <summary>A bucket that hangs must not slow down every change.</summary>
    private static readonly TimeSpan BucketPause = TimeSpan.FromMinutes(10);

    /// <summary>After a failure, a change that has begun does not ask the cloud for this long.</summary>
    private static readonly TimeSpan CloudPause = TimeSpan.FromMinutes(2);

    private readonly ConcurrentDictionary<string, DateTimeOffset> _cloudFailures = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, SemaphoreSlim> _locks = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, Lease> _leases = new(StringComparer.Ordinal);

    public async Task CheckAsync(ClusterScope scope)
    {
        if (await GenerationPlaces.OfAsync(scope) is { } places)
            await places.CheckAsync();
    }

    public async Task BeforeChangeAsync(ClusterScope scope, Func<Task<bool>>? hasBegun = null)
    {
        var wasAway = _cloudFailures.TryGetValue(scope.Cluster, out var failedAt) && IsWithin(failedAt, CloudPause);
        if (wasAway && hasBegun is not null && await hasBegun())
            return;

        try
        {
            await KeepAheadAsync(scope);
            _cloudFailures.TryRemove(scope.Cluster, out _);
        }
        catch (ExoscaleException) when (hasBegun is not null)
        {
            if (!await hasBegun())
                throw;

            // The bucket may still show that another host is ahead.
            await CheckAsync(scope);
            _cloudFailures[scope.Cluster] = clock.GetUtcNow();
        }
        catch (OperationCanceledException)
        {
            // A cloud that hangs outlasts the attempt.
            _cloudFailures[scope.Cluster] = clock.GetUtcNow();
            throw;
        }
    }

    private Task KeepAheadAsync(ClusterScope scope) => AloneAsync(scope, async lease =>
    {
        var keys = await KeysAsync(scope);
        var work = await OpenWork.DescribeAsync(scope);
        var isKnown = lease?.Keys == keys && lease.Work == work;
        if (isKnown && lease!.Plan == scope.Plan && IsWithin(lease.CheckedAt, Fresh))
            return lease;
        if (await GenerationPlaces.OfAsync(scope) is not { } places)
            return null;

        var now = clock.GetUtcNow();
        var next = new Lease(scope.Plan, keys, work, await ShapeAsync(scope, places.Cluster), now, now);
        var isSame = isKnown && lease!.Shape == next.Shape && IsWithin(lease.RaisedAt, Term);
        if (isSame && await places.IsMarkedAndOpenAsync())
            return lease! with { Plan = scope.Plan, CheckedAt = now };

        return await RaiseAsync(scope, places, lease, next);
    });

    public Task SettleAsync(ClusterScope scope) => AloneAsync(scope, async _ =>
    {
        if (await GenerationPlaces.OfAsync(scope) is { } places)
            await places.SettleAsync();
        return null;
    });

    /// <summary>For records that were replaced.</summary>
    public void Forget(string cluster) => _leases.TryRemove(cluster, out _);

    /// <summary>Decrypts nothing, because a teardown must not need the key ring.</summary>
    private static async Task<string> KeysAsync(ClusterScope scope)
    {
        var names = ClusterSecrets.RootsOf(scope.Cluster);
        await using var database = await scope.Databases.CreateDbContextAsync(scope.CancellationToken);
        var contents = await database.Secrets
            .Where(row => names.Contains(row.Name))
            .OrderBy(row => row.Name)
            .Select(row => row.Content)
            .ToListAsync(scope.CancellationToken);
        return string.Concat(contents.Select(content => Convert.ToHexString(SHA256.HashData(content))));
    }

    /// <summary>Workers are left out, because a hundred may appear at once, and their labels identify them.</summary>
    private static async Task<string> ShapeAsync(ClusterScope scope, ClusterRow cluster)
    {
        var masters = (await scope.HeldAsync()).AddressesOf(scope.Plan.Masters);
        return $"{cluster.CreatedAt:O} {cluster.Version} {cluster.Resolved} {string.Join(' ', masters)}";
    }

    private async Task<Lease> RaiseAsync(ClusterScope scope, GenerationPlaces places, Lease? lease, Lease next)
    {
        var before = await places.RaiseAsync(digest: null);
        var failedAt = lease?.Keys == next.Keys ? lease.BucketFailedAt : null;
        if (failedAt is null || !IsWithin(failedAt.Value, BucketPause))
            failedAt = await places.TryCopyAsync() ? null : clock.GetUtcNow();

        // The process that began this run may still work on another copy, until it looks again.
        if (lease is null && before is { Digest: null, Current.Number: > 0 })
            await Task.Delay(Fresh, clock, scope.CancellationToken);

        return next with { BucketFailedAt = failedAt };
    }

    private bool IsWithin(DateTimeOffset since, TimeSpan time) => (clock.GetUtcNow() - since).Duration() < time;

    /// <summary>A failure leaves no lease.</summary>
    private async Task AloneAsync(ClusterScope scope, Func<Lease?, Task<Lease?>> work)
    {
        if (scope.FindService<IClouds>() is null)
            return;

        var turn = _locks.GetOrAdd(scope.Cluster, _ => new(1));
        await turn.WaitAsync(scope.CancellationToken);
        try
        {
            _leases.TryRemove(scope.Cluster, out var lease);
            if (await work(lease) is { } next)
                _leases[scope.Cluster] = next;
        }
        finally
        {
            turn.Release();
        }
    }

    private sealed record Lease(
        ClusterPlan Plan, string Keys, string Work, string Shape, DateTimeOffset RaisedAt, DateTimeOffset CheckedAt)
    {
        public DateTimeOffset? BucketFailedAt { get; init; }
    }
}
