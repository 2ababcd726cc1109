using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Workflows.Scopes;

/// <summary>What steps add to a preview besides the changes that they decide on.</summary>
internal static class ScopePreviews
{
    /// <summary>Lists changes that a run makes with code which cannot run in a preview.</summary>
    public static Task ListAsync(this ClusterScope scope, params IReadOnlyCollection<Change> changes) =>
        scope.ChangeAsync(changes, () => Task.CompletedTask);

    /// <summary>
    /// Names work that a run does not record as a change, or whose changes are not known before.
    /// </summary>
    public static Task DescribeAsync(this ClusterScope scope, string effect)
    {
        scope.Preview!.Effects.Enqueue(effect);
        return Task.CompletedTask;
    }

    /// <summary>For the small steps that plans of operations leave out. A plan names them only where a person has drawn them.</summary>
    public static Task DescribeIfDrawnAsync(this ClusterScope scope, string effect) =>
        scope.Preview!.IsOfUsersWorkflow && !scope.IsInPhase ? scope.DescribeAsync(effect) : Task.CompletedTask;

    /// <summary>The step would wait for this until its deadline.</summary>
    public static void Obstruct(this ClusterScope scope, string obstacle) =>
        (scope.MayFail() ? scope.Preview!.Warnings : scope.Preview!.Obstacles).Enqueue(obstacle);

    public static bool MayFail(this ClusterScope scope) =>
        scope.Context.Get(((DurableActivity)scope.Context.Activity).MayFail);

    /// <summary>
    /// Previews a step that waits for the cluster.
    /// Any change may be the one that ends the wait, so only a run without earlier changes is known to stop.
    /// </summary>
    public static async Task GateAsync(this ClusterScope scope, Func<ClusterScope, Task<Progress>> attempt)
    {
        var preview = scope.Preview!;
        if (scope.MayFail()
            || !preview.Changes.IsEmpty
            || !preview.Unreached.IsEmpty
            || !preview.Obstacles.IsEmpty)
            return;

        await scope.TryAsync(attempt);
    }

    /// <summary>
    /// Previews a step that changes nothing, and whose results later steps need. A wait becomes an obstacle.
    /// </summary>
    public static async Task TryAsync(this ClusterScope scope, Func<ClusterScope, Task<Progress>> attempt)
    {
        if (await attempt(scope) is { IsDone: false } waiting)
            scope.Preview!.Obstacles.Enqueue(waiting.Waiting);
    }
}
