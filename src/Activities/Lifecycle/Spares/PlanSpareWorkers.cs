using Masterplan.Activities.Kubernetes.Drain;

namespace Masterplan.Activities.Lifecycle.Spares;

[Activity("Masterplan", "Clusters", "Names and records the spare workers that maintenance.maxSurge and the account's quota allow for "
    + "the drains of some workers.", DisplayName = "Plan spare workers")]
public sealed class PlanSpareWorkers : ClusterActivity
{
    [Input(DisplayName = "Workers", Description = "The names of the workers that will be drained.")]
    public Input<List<string>> Workers { get; set; } = new(new List<string>());

    [Input(DisplayName = "Version", Description = "Workers that have this Kubernetes version are not drained. Empty counts all.")]
    public Input<string> TargetVersion { get; set; } = new("");

    [Input(DisplayName = "For replacements", DefaultValue = false,
        Description = "The workers' machines will be replaced. Each pool then gets a spare worker even if maintenance.maxSurge is 0.")]
    public Input<bool> ForReplacements { get; set; } = new(false);

    [Output(DisplayName = "Spares", Description = "The names of the spare workers; empty if there are none.")]
    public Output<ICollection<string>> Spares { get; set; } = default!;

    [Output(DisplayName = "Pending", Description = "The names of the workers whose drain is to come.")]
    public Output<ICollection<string>> Pending { get; set; } = default!;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var surge = scope.Context.Get(ForReplacements) ? SparePlan.SurgeOfReplacements(scope.Plan) : scope.Plan.Spec.Maintenance.MaxSurge;
        var pending = surge == 0 ? [] : await PendingAsync(scope);
        var spares = await SparePlan.ReadAsync(
            scope.Plan, pending, surge, await scope.HeldAsync(), () => scope.Cloud, scope.CancellationToken);
        if (spares.Shortage is { } shortage)
            scope.Warn(shortage);
        foreach (var spare in spares.Workers)
            await scope.Service<DrainRecords>().SaveAsync(scope.Cluster, new SpareWorker(spare.Name, scope.Run), scope.CancellationToken);
        scope.Context.Set(Spares, spares.Workers.Select(spare => spare.Name).ToList());
        scope.Context.Set(Pending, pending);
        return Progress.Done;
    }

    private async Task<List<string>> PendingAsync(ClusterScope scope)
    {
        var version = scope.Context.Get(TargetVersion) ?? "";
        var done = (await scope.NodesAsync()).Where(row => row.Version == version).Select(row => row.Name);
        return [.. (scope.Context.Get(Workers) ?? []).Except(done)];
    }
}
