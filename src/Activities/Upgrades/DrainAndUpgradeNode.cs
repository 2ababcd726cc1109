using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Drains;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Upgrades;

[Activity("Masterplan", "Kubernetes",
    "Drains a node without breaking a PodDisruptionBudget. Then replaces kube-proxy, its other static pods except etcd, and its kubelet. "
        + "The node stays cordoned. A worker gets a newer minor version only after all masters.",
    DisplayName = "Drain and upgrade node")]
[Needs(Need.ConfiguredNode)]
public sealed class DrainAndUpgradeNode : NodeActivity, IPreviewed, IOnlyChanges, IDisruptsNode
{
    [Required]
    [Input(DisplayName = "Version", Description = "The Kubernetes version to reach, as v1.37.1.")]
    public Input<string> TargetVersion { get; set; } = default!;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope, string name)
    {
        // The preparation may cordon other workers, which a refused version must not do.
        var version = VersionOf(scope);
        if (!scope.IsRollbackTo(version))
            await NodeUpgrade.CheckSkewAsync(scope, name, version);

        var preparation = await scope.Service<IGate>().PrepareDrainAsync(scope, name);
        if (!preparation.IsDone)
            return preparation;

        try
        {
            return await DrainAndUpgradeAsync(scope, name, version);
        }
        catch (NodeException silence) when (silence.IsTransient)
        {
            if (await new BrokenNodeRollback(scope, name, version).TrySkipAsync())
                return Progress.Done;

            throw;
        }
    }

    private static async Task<Progress> DrainAndUpgradeAsync(ClusterScope scope, string name, KubernetesVersion version)
    {
        await using var node = await scope.OpenAsync(name);
        var upgrade = await NodeUpgrade.BeginAsync(scope, node, version);

        var permission = await upgrade.AskInterlockAsync();
        if (!permission.IsDone)
            return permission;

        if (await upgrade.IsRollbackOfBrokenNodeAsync())
            return await upgrade.RollBackWithoutDrainAsync();

        var drain = await upgrade.DrainAsync();
        if (!drain.IsDone)
            return drain;

        var replacement = await upgrade.ReplaceStaticPodsAndKubeletAsync();
        if (!replacement.IsDone)
            return replacement;

        return await upgrade.WaitUntilReadyAsync();
    }

    Task IPreviewed.PreviewAsync(ClusterScope scope)
    {
        DrainPreview.Of(scope).AtOnce = scope.Plan.Spec.Maintenance.MaxUnavailable;
        return DrainAndUpgradeAsync(scope, NodeOf(scope), VersionOf(scope));
    }

    private KubernetesVersion VersionOf(ClusterScope scope) => VersionInput.Read(scope, TargetVersion);
}
