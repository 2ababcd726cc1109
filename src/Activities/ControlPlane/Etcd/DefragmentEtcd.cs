using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.ControlPlane.Etcd;

[Activity("Masterplan", "etcd", "Returns unused space of both etcd clusters to the "
    + "disk, one member at a time and the leader last. Skipped while another run changes the cluster.", DisplayName = "Defragment etcd")]
public sealed class DefragmentEtcd : ClusterActivity, IPreviewed, IOnlyChanges
{
    internal const string Effect = "Members of etcd that have much unused space are defragmented.";

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        if (await FollowsInterimBackupAsync(scope))
            return Progress.Skipped;

        if ((await scope.DisruptionLock.TakeAsync(scope.Cluster, scope.Run, "defragmentation", scope.CancellationToken)).Owner != scope.Run)
            return Progress.Done;
        try
        {
            foreach (var cluster in EtcdCluster.All)
                await DefragmentAsync(scope, cluster);
            return Progress.Done;
        }
        finally
        {
            await scope.DisruptionLock.ReleaseAsync(scope.Cluster, scope.Run, CancellationToken.None);
        }
    }

    Task IPreviewed.PreviewAsync(ClusterScope scope) => scope.DescribeAsync(Effect);

    private static async Task<bool> FollowsInterimBackupAsync(ClusterScope scope)
    {
        var (cluster, run, token) = (scope.Cluster, scope.Run, scope.CancellationToken);
        await using var database =
            await scope.Service<IDbContextFactory<ClusterDatabase>>().CreateDbContextAsync(token);
        var taken = database.Backups.Where(row => row.Cluster == cluster && row.Run == run);
        return (await taken.Select(row => row.Id).ToListAsync(token)).Exists(BackupIds.IsInterim);
    }

    private static async Task DefragmentAsync(ClusterScope scope, EtcdCluster cluster)
    {
        var masters = await scope.MasterAddressesAsync();
        await using var node = await scope.OpenAsync(masters[0].Key);
        var all = new EtcdCtl(node, cluster, masters);
        var done = new List<string>();
        while (Defragmentation.Next(await all.ObserveAsync(scope.CancellationToken), masters.Count, done) is { } member)
        {
            done.Add(member);
            var master = masters.Single(master => master.Key == member);
            await scope.ChangeAsync([Change.Of(Verbs.Defragment, Subjects.Etcd, cluster.Id, member)],
                () => new EtcdCtl(node, cluster, [master]).DefragmentAsync(scope.CancellationToken));
        }

        if (Defragmentation.MayDisarm(await all.ObserveAsync(scope.CancellationToken)))
            await scope.ChangeAsync([Change.Of(Verbs.Disarm, Subjects.Etcd, cluster.Id)],
                () => all.DisarmAsync(scope.CancellationToken));
    }
}

internal static class Defragmentation
{
    private const string NoSpace = "NOSPACE";

    /// <summary>Bytes. A member does not answer while it is defragmented, so a smaller gain is not worth it.</summary>
    private const long Least = 100L << 20;

    public static string? Next(EtcdObservation observation, int members, IReadOnlyCollection<string> done)
    {
        var seen = WithoutSpaceAlarms(observation);
        var health = EtcdVerdict.Judge(seen, members);
        return health.AllHealthy
            ? seen.Members.Where(member => !done.Contains(member.Name) && member.Status is { } status
                && status.Size - status.SizeInUse >= Math.Max(Least, status.Size > EtcdHealth.NearlyFull ? 0 : status.Size / 2))
                .OrderBy(member => member.Name == health.Leader).FirstOrDefault()?.Name
            : null;
    }

    public static bool MayDisarm(EtcdObservation observation) =>
        observation.Alarms.Any(IsNoSpace)
            && observation.Members.All(member => member.Status is { } status && status.Size < EtcdHealth.NearlyFull);

    /// <summary>Defragmentation is the cure for a full etcd cluster, so that alarm must not prevent it.</summary>
    internal static EtcdObservation WithoutSpaceAlarms(EtcdObservation observation) => observation with
    {
        Alarms = [.. observation.Alarms.Where(alarm => !IsNoSpace(alarm))],
        Members = [.. observation.Members.Select(member => member.Status is { } status
            ? member with { Status = status with { Errors = [.. status.Errors.Where(error => !IsNoSpace(error))] } } : member)],
    };

    internal static bool IsNoSpace(string alarm) => alarm.Contains(NoSpace, StringComparison.Ordinal);
}
