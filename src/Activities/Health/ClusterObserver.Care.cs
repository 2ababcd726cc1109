using Masterplan.Activities.Backups;
using Masterplan.Activities.Certificates.Rotation;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Health;

internal sealed partial class ClusterObserver
{
    private async Task<ClusterSnapshot> WithCareAsync(ClusterSnapshot snapshot)
    {
        var gaps = BackupGapsAsync();
        var lost = await ReadApiAsync("The PVCs", ClaimedVolumes.LostAsync);
        var credentials = await Observed.ReadAsync(scope, "The old credentials", Patience,
            own => OldCredentialsAsync(own, Api));

        return snapshot with
        {
            LostVolumes = [.. lost.Value ?? []],
            OldCredentials = credentials.Value ?? [credentials.Reason],
            BackupGaps = await gaps,
        };
    }

    /// <summary>Of the bucket, only the newest copy counts. An active run may be about to write it.</summary>
    private async Task<BackupGaps> BackupGapsAsync()
    {
        var backups = await scope.Service<EtcdBackups>().ListAsync(scope.Cluster, scope.CancellationToken);
        var newest = backups.Where(backup => !backup.IsBeforeRestore).Take(1).ToList();
        var active = await scope.ActiveRunsAsync();
        return await BackupGaps.ReadAsync(scope, backups, active.Count == 0 ? newest : []);
    }

    private static async Task<IReadOnlyList<string>> OldCredentialsAsync(ClusterScope scope, KubernetesApi? api) =>
        scope.Secrets.FindRotation(scope.Cluster) is { IsOpen: true, IssuedAt: not null } rotation
            ? await new OldCredentials(scope, rotation).ListAsync(api)
            : [];
}
