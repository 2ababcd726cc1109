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
        scope.Preview?.Effects.Enqueue(effect);
        return Task.CompletedTask;
    }

    /// <summary>Names a loss for which the step itself does not ask.</summary>
    public static void Foresee(this ClusterScope scope, Loss loss) => scope.Preview?.Losses.Enqueue(loss);

    /// <summary>A warning that helps only before the run.</summary>
    public static void WarnAhead(this ClusterScope scope, string warning) => scope.Preview?.Warnings.Enqueue(warning);

    /// <summary>Looks at what the step's next change would cause. A run needs no forecast.</summary>
    public static Task ForecastAsync(this ClusterScope scope, Func<Task> forecast) =>
        scope.Preview is null ? Task.CompletedTask : forecast();

    /// <summary>For work that reacts to the effects of its own changes, such as a drain. A plan gets the forecast instead.</summary>
    public static async Task<Progress> WorkAsync(this ClusterScope scope, Func<Task<Progress>> work, Func<Task> forecast)
    {
        if (scope.Preview is null)
            return await work();

        await forecast();
        return Progress.Done;
    }

    /// <summary>Previews an operation that the step would start.</summary>
    public static Task WalkOperationAsync(this ClusterScope scope, string operation, JsonObject inputs) =>
        scope.Service<IWorkflowWalk>().WalkOperationAsync(operation, inputs, scope.Preview!, scope.CancellationToken);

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
