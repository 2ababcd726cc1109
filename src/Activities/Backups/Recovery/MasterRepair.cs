using Masterplan.Activities.Health;
using Masterplan.Activities.Health.Notifications;
using Masterplan.Activities.Health.Repair;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Backups.Recovery;

/// <summary>What the steps of a master's repair share.</summary>
internal static class MasterRepair
{
    public static Task<ClusterSnapshot> LookAsync(ClusterScope scope)
    {
        var observer = new ClusterObserver(scope) { Focus = [.. scope.Plan.Masters.Select(master => master.Name)] };
        return observer.TakeAsync(MasterRepairPolicy.Parts);
    }

    /// <summary>Null unless 'Choose master to repair' has chosen this master in this run.</summary>
    public static MasterAttempt? Own(this MasterAttempt? attempt, ClusterScope scope, string master) =>
        attempt?.Run == scope.Run && attempt.Node == master ? attempt : null;

    /// <summary>The next check of repairs notifies of the obstacle.</summary>
    public static Task GiveUpAsync(ClusterScope scope, string master, string obstacle)
    {
        scope.Warn($"Master '{master}' is not repaired. {obstacle}");
        return scope.NoteMasterAsync(attempt => attempt with { Obstacle = obstacle });
    }

    public static Task AnnounceAsync(ClusterScope scope, string subject, string message)
    {
        var notice = new Notice(subject, $"{message} Details: `masterplan runs show {scope.Run}`.")
        {
            Id = $"repair-{scope.Run}",
            Cluster = scope.Cluster,
            Run = scope.Run,
        };
        return scope.Service<Notifier>().AnnounceAsync(notice, scope.CancellationToken);
    }
}
