using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Hooks;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Backups;

/// <summary>
/// The state of running operations that the cluster does not show.
/// Runs are lost with their host, so the bucket gets this state before the change that it belongs to.
/// </summary>
internal static class OpenWork
{
    /// <summary>The other reservations only keep runs apart.</summary>
    private static readonly List<string> Lasting =
    [
        ReservationKinds.Upgrade, ReservationKinds.Spares, ReservationKinds.Replicas, ReservationKinds.Apply, ReservationKinds.LostRun,
    ];

    public static async Task<List<ReservationRow>> ReservationsAsync(
        ClusterDatabase database, string cluster, CancellationToken token)
    {
        var rows = await database.Claims.AsNoTracking()
            .Where(row => row.Kind == ReservationKinds.Hooks
                || (row.Cluster == cluster && Lasting.Contains(row.Kind)))
            .OrderBy(row => row.Kind)
            .ThenBy(row => row.Subject)
            .ToListAsync(token);
        return
        [
            .. rows.Where(row => row.Kind != ReservationKinds.Hooks),
            .. from row in rows
               where row.Kind == ReservationKinds.Hooks
               let reservation = JsonSerializer.Deserialize<OwedHook>(row.Json)!
               where reservation.Cluster == cluster
               let json = JsonSerializer.Serialize(AsOwed(reservation))
               select new ReservationRow { Cluster = row.Cluster, Kind = row.Kind, Subject = row.Subject, Json = json },
        ];
    }

    /// <summary>The text changes whenever the bucket needs new records.</summary>
    public static async Task<string> DescribeAsync(ClusterScope scope)
    {
        if (scope.Plan.Spec.Backup.Bucket.Length == 0)
            return "";

        await using var database = await scope.Databases.CreateDbContextAsync(scope.CancellationToken);
        var reservations = await ReservationsAsync(database, scope.Cluster, scope.CancellationToken);
        var nodes =
            from row in await scope.NodesAsync()
            where row.RebootRun is not null || scope.Plan.FindNode(row.Name) is { Role: NodeRole.Master }
            orderby row.Name
            select $"{row.Name} {row.HostKey} {row.ConfiguredAt:O} {row.EtcdJoins} {row.Version} {row.RebootRun}";
        return string.Join('\n', reservations.Select(row => row.Json).Concat(nodes));
    }

    /// <summary>Another host cannot know which first hooks have begun, so it runs all second ones.</summary>
    private static OwedHook AsOwed(OwedHook reservation)
    {
        var called = reservation.Failed.Append(reservation.Call).OfType<HookCall>().Select(call => call.Hook);
        var owed = reservation.Ahead.Reverse().Concat(called).Concat(reservation.Owed);
        return new(reservation.Turn, reservation.Cluster, reservation.Node, reservation.Reason)
        {
            Run = reservation.Run,
            Owed = [.. owed.Where(hook => hook.Has(HookPhase.After)).DistinctBy(hook => hook.Name)],
        };
    }
}
