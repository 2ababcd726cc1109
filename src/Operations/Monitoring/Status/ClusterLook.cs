using Masterplan.Activities.Backups.Undeletion;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Health;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Operations.Monitoring.Status;

/// <summary>The live part of a status, and how long it is kept.</summary>
internal sealed record ClusterLook(ClusterSnapshot Snapshot, IReadOnlyList<KeptVolume> KeptVolumes)
{
    private const SnapshotParts Cheap = SnapshotParts.Nodes | SnapshotParts.Cloud | SnapshotParts.Etcd;

    /// <summary>Pages and metrics look every few seconds, and must not ask every machine or send checks as often.</summary>
    private static readonly TimeSpan KeptIfWell = TimeSpan.FromMinutes(5);

    private static readonly TimeSpan KeptOtherwise = TimeSpan.FromSeconds(30);

    /// <summary>Nothing else is read then, because old keys and addresses would show faults that do not exist.</summary>
    public OldRecordsException? Lag { get; private init; }

    /// <summary>When the expensive parts began to be read.</summary>
    public DateTimeOffset Began { get; private init; } = Snapshot.At;

    private DateTimeOffset CompleteAt { get; init; }

    /// <summary>Keeps the expensive parts of a recent look.</summary>
    public static async Task<ClusterLook> TakeAsync(ClusterScope scope, ClusterLook? earlier)
    {
        var observer = new ClusterObserver(scope);
        var age = scope.Clock.GetUtcNow() - earlier?.CompleteAt;
        if (earlier is not null && age < KeptIfWell)
        {
            var quick = await observer.TakeAsync(Cheap, earlier.Snapshot);
            if (age < KeptOtherwise || !Conditions.Of(quick).Any(condition => condition.HarmsHealth))
                return earlier with { Snapshot = quick };
        }

        if (await scope.FindLagAsync() is { } lag)
            return new(new(scope.Plan, scope.Clock.GetUtcNow()), []) { Lag = lag };

        var snapshot = await observer.TakeAsync(SnapshotParts.Live | SnapshotParts.Care | SnapshotParts.Drift);
        var volumes = await observer.ReadApiAsync("The volumes", KeptVolume.ListAsync);
        return new(snapshot, [.. volumes.Value ?? []]) { CompleteAt = scope.Clock.GetUtcNow() };
    }
}
