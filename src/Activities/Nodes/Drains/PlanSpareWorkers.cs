using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Nodes.Drains;

[Activity("Masterplan", "Clusters",
    "Names and records the surge nodes that maintenance.maxSurge and the account's quota allow for the drains of some workers.",
    DisplayName = "Plan surge nodes")]
public sealed class PlanSpareWorkers : ClusterActivity, IPreviewed
{
    [Input(DisplayName = "Workers", Description = "The names of the workers that will be drained.")]
    public Input<List<string>> Workers { get; set; } = new(new List<string>());

    [Input(
        DisplayName = "Version",
        Description = "Workers that have this Kubernetes version are not drained. Empty counts all.")]
    public Input<string> TargetVersion { get; set; } = new("");

    [Output(DisplayName = "Spares", Description = "The names of the surge nodes; empty if there are none.")]
    public Output<ICollection<string>> Spares { get; set; } = default!;

    [Output(DisplayName = "Pending", Description = "The names of the workers whose drain is to come.")]
    public Output<ICollection<string>> Pending { get; set; } = default!;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var pending = scope.Plan.Spec.Maintenance.MaxSurge == 0 ? [] : await PendingAsync(scope);
        var held = await scope.HeldAsync();
        var spares = await SparePlan.ReadAsync(scope.Plan, pending, held, () => scope.Cloud, scope.CancellationToken);
        if (spares.Shortage is { } shortage)
            scope.Warn(shortage);

        scope.SideEffect(() => Record(scope, spares.Workers));
        if (spares.LacksQuota)
            scope.WarnAhead("More surge nodes start if the quota has room when the run reaches the workers.");

        scope.Context.Set(Spares, spares.Workers.Select(spare => spare.Name).ToList());
        scope.Context.Set(Pending, pending);
        return Progress.Done;
    }

    private static void Record(ClusterScope scope, IReadOnlyList<PlannedNode> spares)
    {
        foreach (var spare in spares)
            scope.Service<DrainRecords>().Save(scope.Cluster, new SpareWorker(spare.Name, scope.Run));
    }

    private async Task<List<string>> PendingAsync(ClusterScope scope)
    {
        var version = scope.Context.Get(TargetVersion) ?? "";
        var rows = await scope.NodesAsync();
        var done = rows.Where(row => row.Version == version).Select(row => row.Name);

        var workers = scope.Context.Get(Workers) ?? [];
        return [.. workers.Except(done)];
    }
}
