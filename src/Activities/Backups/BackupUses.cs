using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Activities.Backups;

/// <summary>A run has chosen a backup, or has named it in a question.</summary>
internal sealed record BackupUse(string Run, string Backup)
{
    /// <summary>When the run built etcd's data from this backup. Null if it has not.</summary>
    public DateTimeOffset? StagedAt { get; init; }

    public string Subject => $"{Run}/{Backup}";
}

/// <summary>The backup that a plan has staged so far.</summary>
internal sealed class StagedBackup
{
    public EtcdBackup? Backup { get; set; }
}

/// <summary>A backup that is in use does not expire: neither in the database, nor in the bucket, nor with its snapshots.</summary>
internal static class BackupUses
{
    /// <summary>Keeps the backup until the run has ended. An undelete may use the backup of another cluster.</summary>
    public static void Reserve(IServiceProvider services, string cluster, BackupUse use) =>
        services.GetRequiredService<ReservationBook>().TryAdd(KeyOf(cluster, use), use);

    public static void Reserve(ClusterScope scope, string backup, string? cluster = null)
    {
        var use = new BackupUse(scope.Run, backup);
        scope.Service<ReservationBook>().TryAdd(KeyOf(cluster ?? scope.Cluster, use), use);
    }

    public static void NoteStaged(ClusterScope scope, string backup)
    {
        var use = new BackupUse(scope.Run, backup) { StagedAt = scope.Clock.GetUtcNow() };
        scope.Service<ReservationBook>().Save(KeyOf(scope.Cluster, use), use);
    }

    /// <summary>Null if the run has staged no backup, or has done so under 0.6.0 or earlier.</summary>
    public static async Task<string?> FindStagedAsync(ClusterScope scope)
    {
        var uses = await AllAsync(scope);
        return uses.Where(use => use.Run == scope.Run && use.StagedAt is not null).MaxBy(use => use.StagedAt)?.Backup;
    }

    /// <summary>The backups of unfinished runs, and those that a trigger in the spec names. Forgets the uses of ended runs.</summary>
    public static async Task<HashSet<string>> ListAsync(ClusterScope scope)
    {
        var used = scope.Plan.Spec.Triggers.SelectMany(trigger => trigger.Inputs.Values).Select(value => value.Trim()).ToHashSet();
        foreach (var use in await AllAsync(scope))
        {
            if (!await scope.Service<IClusterRuns>().IsOverAsync(use.Run, scope.CancellationToken))
                used.Add(use.Backup);
            else
                scope.Service<ReservationBook>().Delete(KeyOf(scope.Cluster, use));
        }

        return used;
    }

    private static Task<IReadOnlyList<BackupUse>> AllAsync(ClusterScope scope) =>
        scope.Service<ReservationBook>().ListAsync<BackupUse>(scope.Cluster, ReservationKinds.Backups, scope.CancellationToken);

    private static ReservationKey KeyOf(string cluster, BackupUse use) => new(cluster, ReservationKinds.Backups, use.Subject);
}
