namespace Masterplan.Activities.Lifecycle;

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
        scope.Context.Set(Surplus,
            WorkerRemoval.Surplus(scope.Plan, scope.Context.Get(Workers), scope.Context.Get(Pool), scope.Context.Get(Nodes)).ToList());
        return Task.FromResult(Progress.Done);
    }

    Task IPreviewed.PreviewAsync(ClusterScope scope) => AttemptAsync(scope);
}
