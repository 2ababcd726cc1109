using Masterplan.Activities.Cloud;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Nodes.Workers;

[Activity("Masterplan", "Cloud",
    "Finds the workers for which a changed spec asks for another type, disk or public address. "
        + "Warns of workers that somebody changed in the portal.",
    DisplayName = "Find changed workers")]
public sealed class FindChangedWorkers : ClusterActivity, IPreviewed
{
    [Output(DisplayName = "Changed", Description = "The workers' names.")]
    public Output<ICollection<string>> Changed { get; set; } = default!;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var changed = await ChangedMachines.FindAsync(scope, scope.Plan.Workers);
        scope.Context.Set(Changed, changed.Select(node => node.Name).ToList());
        return Progress.Done;
    }
}

internal static class ChangedWorkers
{
    /// <summary>The workers that differ from the spec, whoever changed either.</summary>
    public static async Task<IReadOnlyList<string>> FindAsync(
        IClouds clouds, ResourceLedger ledger, ClusterPlan plan, CancellationToken cancellationToken)
    {
        var held = await ledger.ListAsync(plan.Name, cancellationToken);
        var cloud = clouds.Zone(plan.Spec.Zone);
        var differences = await ChangedMachines.DifferencesAsync(cloud, held, plan.Workers, cancellationToken);

        var names = plan.Workers.Select(worker => worker.Name);
        return [.. names.Where(name => differences.GetValueOrDefault(name) is not null)];
    }
}
