using Masterplan.Activities.Nodes;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Upgrades;

[Activity("Masterplan", "Upgrades", "Finds the version to go back to, and lets its programs read the cluster's settings. Changes nothing.",
    DisplayName = "Plan rollback")]
public sealed class PlanRollback : ClusterActivity, IPreviewed
{
    [Input(DisplayName = "Version", Description = "The version to go back to; empty takes the one before the last upgrade.")]
    public Input<string> TargetVersion { get; set; } = new("");

    [Output(DisplayName = "Version", Description = "The version to go back to.")]
    public Output<string> Target { get; set; } = default!;

    [Output(DisplayName = "Needs proof", Description = "Whether the older API server may be unable to read the cluster's data.")]
    public Output<bool> NeedsProof { get; set; } = default!;

    internal static async Task<Rollback> ReadAsync(ClusterScope scope, string version) => Rollback.Of(
        (await scope.Registry.FindAsync(scope.Cluster, scope.CancellationToken))!, await scope.NodesAsync(), scope.FindUpgrade(), version);

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var rollback = await ReadAsync(scope, scope.Context.Get(TargetVersion) ?? "");
        scope.Context.Set(Target, $"{rollback.Target}");
        scope.Context.Set(NeedsProof, rollback.NeedsProof);
        var report = new UpgradeReport();
        // The settings of a soak have run with the older version.
        if (rollback.ChangesNodes)
            await scope.Service<SettingsReview>().AddToAsync(report, scope.Plan, $"{rollback.Target}", scope.CancellationToken);
        if (report.VersionFaults.Count > 0)
            throw new ConfigurationException($"The rollback of cluster '{scope.Cluster}' to {rollback.Target}", report.VersionFaults);
        if (report.Obstacles.Count > 0)
            return Progress.NotYet(new Cause.ClusterUnhealthy(), $"The rollback may not start: {string.Join(' ', report.Obstacles)}");
        return Progress.Done;
    }

    Task IPreviewed.PreviewAsync(ClusterScope scope) => scope.TryAsync(AttemptAsync);
}
