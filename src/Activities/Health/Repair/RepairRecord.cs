using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Health.Repair;

/// <summary>What the checks and repairs of one cluster remember. All times are those of the checks.</summary>
internal sealed class RepairRecord
{
    /// <summary>By node.</summary>
    public Dictionary<string, DateTimeOffset> UnhealthySince { get; init; } = new(StringComparer.Ordinal);

    public DateTimeOffset? SilentSince { get; set; }

    public DateTimeOffset? BrakedSince { get; set; }

    /// <summary>The beginnings of the repairs that count for the daily limit, by run.</summary>
    public Dictionary<string, DateTimeOffset> Counted { get; init; } = new(StringComparer.Ordinal);

    public RepairUnderWay? Current { get; set; }

    /// <summary>By node, until it is Ready or has left the cluster.</summary>
    public Dictionary<string, FailedRepair> Failed { get; init; } = new(StringComparer.Ordinal);

    /// <summary>The last attempt at a master, until that master is Ready.</summary>
    public MasterAttempt? Master { get; set; }

    /// <summary>The last attempt that went as far as a replacement, with the time of that decision.</summary>
    public MasterAttempt? ReplacedMaster { get; set; }

    public bool IsCalm() =>
        this is { UnhealthySince.Count: 0, Failed.Count: 0, SilentSince: null, BrakedSince: null, Current: null, Master: null };

    public bool HasTouched(string node) => Current?.Node == node || Failed.ContainsKey(node);

    /// <summary>Ends the current repair. Its node stays broken.</summary>
    public void Fail(string otherwise, DateTimeOffset now)
    {
        if (Current is { } repair)
            Failed[repair.Node] = new(repair.Run, repair.Obstacle ?? otherwise, now);
        Current = null;
    }
}

internal sealed record RepairUnderWay(string Run, string Node, string Why)
{
    /// <summary>The last thing that was tried, as in "Its kubelet was restarted."</summary>
    public string? Remedy { get; init; }

    /// <summary>Why the repair cannot continue.</summary>
    public string? Obstacle { get; init; }
}

internal sealed record MasterAttempt(string Run, string Node, DateTimeOffset At)
{
    /// <summary>When the time of its start or reboot is over. Null if it has had neither.</summary>
    public DateTimeOffset? BootEnds { get; init; }

    public string? Obstacle { get; init; }
}

internal sealed record FailedRepair(string Run, string Why, DateTimeOffset At);

/// <summary>Stores one document for each cluster that has had a problem.</summary>
internal sealed class RepairRecords(IDbContextFactory<ClusterDatabase> databases) : IStoresRecords
{
    public async Task<RepairRecord> ReadAsync(string cluster, CancellationToken cancellationToken) =>
        await databases.FindDocumentAsync<RepairRecord>(NameOf(cluster), cancellationToken) ?? new();

    /// <summary>Repeats the change if another run has written the document meanwhile. Returns the changed record.</summary>
    public async Task<RepairRecord> ChangeAsync(string cluster, Action<RepairRecord> change, CancellationToken cancellationToken)
    {
        return await databases.ChangeDocumentAsync<RepairRecord>(NameOf(cluster), Change, cancellationToken) ?? new();

        RepairRecord? Change(RepairRecord? stored)
        {
            var record = stored ?? new();
            change(record);
            var staysEmpty = stored is null && JsonSerializer.Serialize(record) == JsonSerializer.Serialize(new RepairRecord());
            return staysEmpty ? null : record;
        }
    }

    private static string NameOf(string cluster) => $"{ClusterRegistry.RepairsOf(cluster)}record";
}

internal static class ScopeRepairs
{
    public static Task<RepairRecord> RepairsAsync(this ClusterScope scope) =>
        scope.Service<RepairRecords>().ReadAsync(scope.Cluster, scope.CancellationToken);

    public static Task<RepairRecord> ChangeRepairsAsync(this ClusterScope scope, Action<RepairRecord> change) =>
        scope.Service<RepairRecords>().ChangeAsync(scope.Cluster, change, scope.CancellationToken);

    /// <summary>Does nothing in a run that is no repair, such as a user's own workflow.</summary>
    public static Task NoteAsync(this ClusterScope scope, Func<RepairUnderWay, RepairUnderWay> change) => scope.ChangeRepairsAsync(
        record => record.Current = record.Current?.Run == scope.Run ? change(record.Current) : record.Current);

    /// <summary>Does nothing unless this run has the current attempt.</summary>
    public static Task NoteMasterAsync(this ClusterScope scope, Func<MasterAttempt, MasterAttempt> change) =>
        scope.ChangeRepairsAsync(
            record => record.Master = record.Master?.Run == scope.Run ? change(record.Master) : record.Master);

    public static RepairPolicy Policy(this ClusterScope scope) => new(scope.Plan.Spec, scope.Clock.GetUtcNow());
}
