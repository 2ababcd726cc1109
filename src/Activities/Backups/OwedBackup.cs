using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;

namespace Masterplan.Activities.Backups;

/// <summary>The backup that an operation takes besides its work.</summary>
internal enum OwedBackup
{
    None,

    /// <summary>The bootstrap that builds the cluster ends with it.</summary>
    First,

    /// <summary>No server has taken it, so the operation begins with it.</summary>
    Overdue,
}

internal static class OwedBackups
{
    public static async Task<OwedBackup> FindAsync(ActivityExecutionContext context, string cluster, bool builds)
    {
        var token = context.CancellationToken;
        var registry = context.GetRequiredService<ClusterRegistry>();
        if (await registry.FindAsync(cluster, token) is not { } row)
            return builds ? OwedBackup.First : OwedBackup.None;
        if (row.ReadSpec().LastKnown is not { } spec)
            return OwedBackup.None;

        var newest = await context.GetRequiredService<EtcdBackups>().NewestAsync(cluster, token);
        if (newest is null && builds && !IsBuilt(spec, await registry.NodesAsync(cluster, token)))
            return OwedBackup.First;

        var now = context.GetRequiredService<TimeProvider>().GetUtcNow();
        var delay = BackupPace.Delay(spec.Backup, newest?.TakenAt ?? row.CreatedAt, now);
        return delay > BackupPace.Tolerance ? OwedBackup.Overdue : OwedBackup.None;
    }

    private static bool IsBuilt(ClusterSpec spec, IEnumerable<NodeRow> nodes)
    {
        var configured = nodes.Where(node => node.ConfiguredAt is not null).Select(node => node.Name).ToHashSet();
        return new ClusterPlan(spec).AllNodes.All(node => configured.Contains(node.Name));
    }
}
