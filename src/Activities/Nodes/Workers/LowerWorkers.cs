using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Nodes.Workers;

[Activity("Masterplan", "Clusters",
    "Takes removed workers out of the cluster's spec: the number of workers falls, and gaps are skipped.",
    DisplayName = "Lower number of workers")]
public sealed class LowerWorkers : ClusterActivity, IPreviewed
{
    [Input(DisplayName = "Nodes", Description = "The names of the removed workers.")]
    public Input<List<string>> Nodes { get; set; } = default!;

    [Input(DisplayName = "Workers", Description = "Retired: the total number of workers that stay.", IsBrowsable = false)]
    public Input<int?> Workers { get; set; } = default!;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var cluster = await scope.Registry.FindAsync(scope.Cluster, scope.CancellationToken);
        var known = cluster!.ReadSpec().EditableYaml();
        var next = WorkerRemoval.Without(scope.Plan, known, await DeletedAsync(scope));
        if (next != known)
            await scope.AcceptAsync(next);

        return Progress.Done;
    }

    /// <summary>Outside the spec, a machine would cost money unnoticed.</summary>
    private async Task<List<string>> DeletedAsync(ClusterScope scope)
    {
        var deleted = new List<string>();
        foreach (var worker in Removed(scope))
        {
            if (!scope.AssumesSuccess && await scope.FindInstanceAsync(worker) is { IsMade: true })
                scope.Warn($"Worker '{worker}' stays in the spec, because its instance was not deleted.");
            else
                deleted.Add(worker);
        }

        return deleted;
    }

    private IReadOnlyCollection<string> Removed(ClusterScope scope)
    {
        if (scope.Context.Get(Nodes) is { } named)
            return named;
        if (Workers is not null)
            return WorkerRemoval.Surplus(scope.Plan, scope.Context.Get(Workers));
        if (Nodes is not null)
            return [];

        throw new ConfigurationException($"The step '{scope.Step}'", "nodes", "Name the removed workers.");
    }
}
