using Masterplan.Activities.Records;
using Masterplan.Activities.Steps;

namespace Masterplan.Activities.Scopes;

/// <summary>A node must not stay half changed because the cloud is away. The record of changes survives a crash, so it decides.</summary>
internal static class BegunChanges
{
    /// <summary>Whether this turn, or else this step's drawing, has already changed each node that these changes concern.</summary>
    public static async Task<bool> IncludeAsync(ClusterScope scope, IEnumerable<Change> changes)
    {
        if (!scope.IsInStep)
            return false;

        // A crash in a step's first attempt loses the step's own time of start.
        var owner = Turn.Around(scope.Context).LastOrDefault() ?? scope.Context.ParentActivityExecutionContext ?? scope.Context;
        var changed = await scope.Service<ChangeLog>().NodesSinceAsync(scope.Run, owner.StartedAt, scope.CancellationToken);
        return changes.All(change => !IsOfCloud(change.Data) && changed.Contains(change.Data.Node ?? Turn.NodeOf(scope.Context) ?? ""));
    }

    private static bool IsOfCloud(ChangeData change) => change.Kind
        is Subjects.Instance or Subjects.Protection or Subjects.ElasticIp or Subjects.PrivateNetwork or Subjects.Volume;
}
