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

[Activity("Masterplan", "Clusters", "Takes removed workers out of the cluster's spec: the number of workers falls, and gaps are skipped.",
    DisplayName = "Lower number of workers")]
public sealed class LowerWorkers : ClusterActivity, IPreviewed
{
    [Input(DisplayName = "Nodes", Description = "The names of the removed workers.")]
    public Input<List<string>> Nodes { get; set; } = default!;

    [Input(DisplayName = "Workers", Description = "Retired: the total number of workers that stay.", IsBrowsable = false)]
    public Input<int?> Workers { get; set; } = default!;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var known = (await scope.Registry.FindAsync(scope.Cluster, scope.CancellationToken))!.ReadSpec().EditableYaml();
        var next = WorkerRemoval.Without(scope.Plan, known, Removed(scope));
        if (next != known)
            await scope.AcceptAsync(next);
        return Progress.Done;
    }

    Task IPreviewed.PreviewAsync(ClusterScope scope) => AttemptAsync(scope);

    private IReadOnlyCollection<string> Removed(ClusterScope scope)
    {
        if (scope.Context.Get(Nodes) is { } named)
            return named;
        if (Workers is not null)
            return WorkerRemoval.Surplus(scope.Plan, scope.Context.Get(Workers));
        return Nodes is not null ? [] : throw new ConfigurationException($"The step '{scope.Step}'", "nodes", "Name the removed workers.");
    }
}
