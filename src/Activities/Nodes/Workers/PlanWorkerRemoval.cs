using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Nodes.Workers;

[Activity("Masterplan", "Clusters",
    "Lists the workers to remove: the named ones, or those with the highest numbers. The spec does not change.",
    DisplayName = "Plan worker removal")]
public sealed class PlanWorkerRemoval : ClusterActivity, IPreviewed
{
    // Nullable, because a missing total must not count as 0.
    [Input(DisplayName = "Workers", Description = "The total number of workers, unless some are named.")]
    public Input<int?> Workers { get; set; } = default!;

    [Input(DisplayName = "Pool", Description = "The workers' pool; empty takes the pool 'worker'.")]
    public Input<string> Pool { get; set; } = new("");

    [Input(DisplayName = "Nodes", Description = "The names of the workers to remove, separated by commas.")]
    public Input<string> Nodes { get; set; } = new("");

    [Output(DisplayName = "Surplus", Description = "The names of the workers that are too many.")]
    public Output<ICollection<string>> Surplus { get; set; } = default!;

    protected override Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var workers = scope.Context.Get(Workers);
        var pool = scope.Context.Get(Pool);
        var nodes = scope.Context.Get(Nodes);

        var surplus = WorkerRemoval.Surplus(scope.Plan, workers, pool, nodes);
        scope.Context.Set(Surplus, surplus.ToList());
        return Task.FromResult(Progress.Done);
    }
}
