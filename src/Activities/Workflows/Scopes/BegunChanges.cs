using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Workflows.Scopes;

/// <summary>A node must not stay half changed because the cloud is away. The record of changes survives a crash, so it decides.</summary>
internal static class BegunChanges
{
    /// <summary>Whether a restore, this turn or else this step's drawing has already changed each node of these changes.</summary>
    public static async Task<bool> IncludeAsync(ClusterScope scope, IEnumerable<Change> changes)
    {
        if (!scope.IsInStep)
            return false;

        if (changes.Any(change => IsOfCloud(change.Data)))
            return false;
        if (await IsInRestoreAsync(scope))
            return true;

        // A crash in a step's first attempt loses the step's own time of start.
        var owner = Turn.Around(scope.Context).LastOrDefault() ?? scope.Context.ParentActivityExecutionContext ?? scope.Context;
        var changed = await scope.Service<ChangeLog>().NodesSinceAsync(scope.Run, owner.StartedAt, scope.CancellationToken);
        return changes.All(change => changed.Contains(change.Data.Node ?? Turn.NodeOf(scope.Context) ?? ""));
    }

    /// <summary>A restore stops all masters together, and other workflows of its run start them again.</summary>
    public static async Task<bool> IsInRestoreAsync(ClusterScope scope)
    {
        var changes = await scope.Service<ChangeLog>().ReadAsync(scope.Run, scope.CancellationToken);
        var isStopped = changes.Any(change => change.Data is { Verb: Verbs.Stop, Kind: Subjects.Unit, Name: Subjects.InfraEtcdUnit });
        var isSwapped = changes.Any(change => change.Data is { Verb: Verbs.Write, Name: Subjects.EtcdDataFolder });
        return isSwapped || (isStopped && SafePoint.IsLeft(scope.Context));
    }

    private static bool IsOfCloud(ChangeData change) => change.Kind
        is Subjects.Instance or Subjects.Protection or Subjects.ElasticIp or Subjects.PrivateNetwork or Subjects.Volume;
}
