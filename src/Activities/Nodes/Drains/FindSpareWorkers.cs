using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Nodes.Drains;

[Activity("Masterplan", "Clusters", "Lists the cluster's surge nodes, also those that an earlier run has left.",
    DisplayName = "Find surge nodes")]
public sealed class FindSpareWorkers : ClusterActivity, IPreviewed
{
    [Output(DisplayName = "Spares", Description = "The names of the surge nodes.")]
    public Output<ICollection<string>> Spares { get; set; } = default!;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var recorded = await scope.Service<DrainRecords>().SparesAsync(scope.Cluster, scope.CancellationToken);

        // A bucket's copy of the cluster's records has the ledger only.
        var held = await scope.HeldAsync();
        var machines = held.Where(entry => entry.Kind == ResourceKinds.Instance).Select(entry => entry.Name);

        var names = recorded.Select(spare => spare.Name).Union(machines);
        scope.Context.Set(Spares, names.Where(name => scope.Plan.SpareCalled(name) is not null).ToList());
        return Progress.Done;
    }
}
