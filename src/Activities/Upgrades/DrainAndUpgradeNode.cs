using Masterplan.Activities.Drains;
using Masterplan.Activities.Driver;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Records;
using Masterplan.Activities.Scopes;
using Masterplan.Activities.Specs;
using Masterplan.Activities.Steps;
using Masterplan.Activities.Upgrades;

namespace Masterplan.Activities.Kubernetes.Drain;

[Activity("Masterplan", "Kubernetes",
    "Drains a node without breaking a PodDisruptionBudget. Then replaces kube-proxy, its other static pods except etcd, and its kubelet. "
        + "The node stays cordoned.",
    DisplayName = "Drain and upgrade node")]
public sealed class DrainAndUpgradeNode : NodeActivity, IPreviewed, IOnlyChanges, IDisruptsNode
{
    [Required]
    [Input(DisplayName = "Version", Description = "The Kubernetes version to reach, as v1.37.1.")]
    public Input<string> TargetVersion { get; set; } = default!;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope, string name)
    {
        if (await scope.Service<IGate>().PrepareDrainAsync(scope, name) is { } preparing)
            return preparing;

        var version = VersionOf(scope);
        try
        {
            return await ChangeAsync(scope, name, version) ?? await WaitUntilReadyAsync(scope, name, version);
        }
        catch (NodeException silence) when (silence.IsTransient)
        {
            if (!await new BrokenNodeRollback(scope, name, version).TrySkipAsync())
                throw;
            return Progress.Done;
        }
    }

    Task IPreviewed.PreviewAsync(ClusterScope scope)
    {
        DrainPreview.Of(scope).AtOnce = scope.Plan.Spec.Maintenance.MaxUnavailable;
        return ChangeAsync(scope, NodeOf(scope), VersionOf(scope));
    }

    /// <summary>Null once the node has all programs of the version. <see cref="NodeOrder"/> has their order.</summary>
    private static async Task<Progress?> ChangeAsync(ClusterScope scope, string name, KubernetesVersion version)
    {
        var isRun = scope.Preview is null;
        var isKubeletDue = (await scope.NodeAsync(name)).Version != version.ToString();
        await using var node = await scope.OpenAsync(name);
        if (isRun)
            await OutdatedRecords.AdoptKeysAsync(scope, node);
        var isBack = await UpgradeJournal.NoteChangeAsync(scope, name, version);

        // etcd has a step of its own.
        var all = await scope.ConfigurationAsync(name, version);
        var desired = all with { StaticPods = [.. all.StaticPods.Where(pod => pod.Name != StaticPods.Etcd)] };
        var driver = new NodeDriver(scope, node, desired);
        if (await driver.ObstacleAsync() is { } needed)
            return needed;

        var broken = new BrokenNodeRollback(scope, name, version);
        if (await broken.AppliesAsync(isKubeletDue, isBack))
            return await broken.AdvanceAsync(node, desired, isKubeletDue);

        if (isRun && isKubeletDue && await DrainAdmission.WaitAsync(scope, name) is { } limited)
            return limited;
        return await driver.UpgradeAsync(version, isKubeletDue);
    }

    private static async Task<Progress> WaitUntilReadyAsync(ClusterScope scope, string name, KubernetesVersion version)
    {
        if (await scope.FindApiServerAsync() is not { } api)
            return Progress.NotYet("No API server is ready");

        var node = await api.NodeAsync(name, scope.CancellationToken);
        if (node is not null && node.KubeletVersion() == version.ToString() && node.IsReady())
            return Progress.Done;

        var reported = node?.KubeletVersion() ?? "nothing";
        return Progress.NotYet($"The kubelet of '{name}' reports {reported}, not yet {version} and Ready");
    }

    private KubernetesVersion VersionOf(ClusterScope scope) => KubernetesVersion.Parse(scope.Context.Get(TargetVersion) ?? "");
}
