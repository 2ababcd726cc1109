using Masterplan.Activities.Backups;
using Masterplan.Activities.Etcd.Backups;
using Masterplan.Activities.Health;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Records;
using Masterplan.Activities.Rotation;
using Masterplan.Activities.Scopes;
using Masterplan.Activities.Undeletion;
using Masterplan.Host.Clusters.Claims;

namespace Masterplan.Host.Clusters.Status;

/// <summary>The live part of a status: a snapshot, and lists that say nothing about health.</summary>
internal sealed record ClusterLook(
    ClusterSnapshot Snapshot,
    IReadOnlyList<KeptVolume> KeptVolumes,
    IReadOnlyList<string> OldCredentials)
{
    private const SnapshotParts Cheap = SnapshotParts.Nodes | SnapshotParts.Cloud | SnapshotParts.Etcd;

    /// <summary>Pages and metrics look every few seconds, and must not ask every machine or send checks as often.</summary>
    private static readonly TimeSpan KeptIfWell = TimeSpan.FromMinutes(5);

    private static readonly TimeSpan KeptOtherwise = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(8);

    /// <summary>Nothing else is read then, because old keys and addresses would show faults that do not exist.</summary>
    public OldRecordsException? Lag { get; private init; }

    public IReadOnlyList<string> LostVolumes { get; private init; } = [];

    public BackupGaps BackupGaps { get; private init; } = new();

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
            return new(new(scope.Plan, scope.Clock.GetUtcNow()), [], []) { Lag = lag };

        var gaps = BackupGapsAsync(scope);
        var snapshot = await observer.TakeAsync(SnapshotParts.Live);
        var lost = await observer.ReadApiAsync("The claims", ClaimedVolumes.LostAsync);
        var volumes = await observer.ReadApiAsync("The volumes", KeptVolume.ListAsync);
        var credentials = await Observed.ReadAsync(scope, "The old credentials", Patience,
            own => OldCredentialsAsync(own, observer.Api));
        return new(snapshot, [.. volumes.Value ?? []], credentials.Value ?? [credentials.Reason])
        {
            LostVolumes = [.. lost.Value ?? []],
            BackupGaps = await gaps,
            CompleteAt = scope.Clock.GetUtcNow(),
        };
    }

    /// <summary>Of the bucket, only the newest copy counts. An active run may be about to write it.</summary>
    private static async Task<BackupGaps> BackupGapsAsync(ClusterScope scope)
    {
        var backups = await scope.Service<EtcdBackups>().ListAsync(scope.Cluster, scope.CancellationToken);
        var newest = backups.Where(backup => !backup.IsBeforeRestore).Take(1).ToList();
        var active = await scope.Service<ActiveRuns>().ListAsync(scope.Cluster, scope.CancellationToken);
        return await BackupGaps.ReadAsync(scope, backups, active.Count == 0 ? newest : []);
    }

    private static async Task<IReadOnlyList<string>> OldCredentialsAsync(ClusterScope scope, KubernetesApi? api) =>
        scope.Secrets.FindRotation(scope.Cluster) is { IsOpen: true, IssuedAt: not null } rotation
            ? await new OldCredentials(scope, rotation).ListAsync(api)
            : [];
}
