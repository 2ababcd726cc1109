using Masterplan.Activities.Cloud;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale;

namespace Masterplan.Activities.Backups;

/// <summary>
/// A generation reaches the database first, then the cloud, then the bucket.
/// The database is read last, so hosts that share it never take each other for copies.
/// </summary>
internal sealed class GenerationPlaces(ClusterScope scope, ClusterRow cluster)
{
    private const int MostLooks = 60;

    private static readonly TimeSpan LookPeriod = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    public ClusterRow Cluster => cluster;

    private BackupCopies Copies => scope.Service<BackupCopies>();

    /// <summary>Null if the cluster has no records.</summary>
    public static async Task<GenerationPlaces?> OfAsync(ClusterScope scope) =>
        await scope.Registry.FindAsync(scope.Cluster, scope.CancellationToken) is { } row ? new(scope, row) : null;

    public async Task CheckAsync()
    {
        if (await TryReadCloudAsync() is { } reading)
            await DemandCurrentAsync(reading);
        else
            await CheckBucketAsync();
    }

    /// <summary>Null also if the cloud does not answer.</summary>
    public async Task<Generation?> FindAheadAsync() => (await TryReadCloudAsync())?.Ahead;

    public async Task<bool> IsMarkedAndOpenAsync() =>
        await ReadCloudAsync(scope) is { IsMarked: true, Ahead: null, Own.Digest: null };

    /// <summary>Returns the state before.</summary>
    public async Task<OwnGeneration> RaiseAsync(string? digest)
    {
        var before = await ReadCloudAsync(scope);
        await DemandCurrentAsync(before);

        var next = before.Own.Current.After(before.Marks.Newest?.Number ?? 0);
        await ChangeAsync(own => own with { Proposed = [.. own.Proposed, next] });
        var isAdded = await before.Marks.TryAddAsync(next);

        // Exoscale does not promise unique names, but one of two hosts sees the other's mark now.
        var after = isAdded ? await UntilListedAsync(next) : await ReadCloudAsync(scope);
        if (after.Ahead is not null)
        {
            await after.Marks.DeleteAsync(mark => mark == next);
            await DemandCurrentAsync(after);
        }

        if (!after.Marks.All.Contains(next))
        {
            var failure = isAdded ? "does not list" : "refused";
            var problem = $"The cloud {failure} the anti-affinity group that marks generation {next.Number}.";
            throw new ExoscaleException(ExoscaleErrorKind.Operation, problem) { IsTransient = true };
        }

        // The previous mark stays, because the cloud may still fail to create this one.
        await ChangeAsync(own => own.Confirm(next, digest));
        await after.Marks.DeleteAsync(mark => mark.Number < before.Marks.Newest?.Number);
        return before.Own;
    }

    public async Task SettleAsync()
    {
        var records = await Copies.Records.ReadOwnAsync(scope.Cluster, scope.CancellationToken);
        var digest = records.Digest();
        if (records.ReadGeneration().Digest == digest)
            await CheckAsync();
        else
            await RaiseAsync(digest);

        await CopyAsync(scope);
    }

    /// <summary>A failing bucket must not stop a recovery. The end of the run reports it.</summary>
    public Task<bool> TryCopyAsync() => TryAsync(CopyAsync);

    /// <summary>Declares that the records are those of this mark.</summary>
    public Task AdoptAsync(Generation mark) => ChangeAsync(_ => new(mark));

    private static async Task CopyAsync(ClusterScope scope)
    {
        // A restore after a teardown needs the records as they were before it.
        using var bucket = OpenBucket(scope);
        if (bucket is null || (await scope.FootprintAsync()).Reach == Reach.Final)
            return;

        var copies = scope.Service<BackupCopies>();
        await copies.Records.WriteAsync(copies.Encrypted(bucket), scope.Cluster, scope.CancellationToken);
    }

    private static Bucket? OpenBucket(ClusterScope scope) =>
        scope.FindService<IClouds>() is { } clouds && BucketAddress.Of(scope.Plan.Spec, clouds.IsRehearsal) is { } address
            ? Bucket.Open(address, scope.Service<IServiceProvider>())
            : null;

    private async Task DemandCurrentAsync(CloudReading reading)
    {
        var own = reading.Own.Current;
        if (reading.Ahead is { } ahead)
        {
            var evidence = ahead.Built == own.Built
                ? $"they have generation {own.Number}, and the cluster has generation {ahead.Number}"
                : "another cluster with this name is running";
            throw new OldRecordsException(scope.Cluster, evidence);
        }

        if (!reading.IsMarked)
            await CheckBucketAsync();
    }

    private Task<bool> CheckBucketAsync() => TryAsync(async patient =>
    {
        using var bucket = OpenBucket(patient);
        if (bucket is not null)
            await Copies.Records.DemandCurrentAsync(Copies.Encrypted(bucket), cluster.Name, patient.CancellationToken);
    });

    private async Task<CloudReading> ReadCloudAsync(ClusterScope reader)
    {
        var marks = await GenerationMarks.ReadAsync(reader);
        var own = await OwnGeneration.ReadAsync(reader.Databases, cluster, reader.CancellationToken);
        return new(marks, own, await marks.FindAheadAsync(own));
    }

    /// <summary>A list that lacks this mark may also lack the one that another host has ordered before.</summary>
    private async Task<CloudReading> UntilListedAsync(Generation mark)
    {
        for (var look = 1; ; look++)
        {
            var reading = await ReadCloudAsync(scope);
            if (reading.Marks.All.Contains(mark) || reading.Ahead is not null || look == MostLooks)
                return reading;

            await Task.Delay(scope.Tempo.ToReal(LookPeriod), scope.Clock, scope.CancellationToken);
        }
    }

    private async Task<CloudReading?> TryReadCloudAsync()
    {
        CloudReading? reading = null;
        if (scope.FindService<IClouds>() is not null)
            await TryAsync(async patient => reading = await ReadCloudAsync(patient));
        return reading;
    }

    /// <summary>False if the cloud or the bucket fails or is late.</summary>
    private async Task<bool> TryAsync(Func<ClusterScope, Task> work)
    {
        using var late = new CancellationTokenSource(Patience, scope.Clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, scope.CancellationToken);
        try
        {
            await work(scope.Until(either.Token));
            return true;
        }
        catch (Exception fault) when (!scope.CancellationToken.IsCancellationRequested
            && fault is (MasterplanException and not OldRecordsException) or ExoscaleException or OperationCanceledException)
        {
            return false;
        }
    }

    private Task<OwnGeneration?> ChangeAsync(Func<OwnGeneration, OwnGeneration> change) =>
        scope.Databases.ChangeDocumentAsync<OwnGeneration>(
            OwnGeneration.DocumentOf(scope.Cluster),
            stored => change(stored ?? new(Generation.First(cluster))),
            scope.CancellationToken);

    private sealed record CloudReading(GenerationMarks Marks, OwnGeneration Own, Generation? Ahead)
    {
        public bool IsMarked => Marks.All.Any(Own.Has);
    }
}
