using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Driver;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Upgrades;

[Activity("Masterplan", "Nodes",
    "Downloads the images and the kubelet of a version to all nodes while everything still runs.",
    DisplayName = "Prepare nodes")]
public sealed class PrepareNodes : ClusterActivity, IPreviewed
{
    [Required]
    [Input(DisplayName = "Version", Description = "The Kubernetes version to fetch, as v1.37.1.")]
    public Input<string> TargetVersion { get; set; } = default!;

    protected override Task<Progress> AttemptAsync(ClusterScope scope) =>
        PrepareAsync(scope, scope.Plan.AllNodes, $"{VersionInput.Read(scope, TargetVersion)}");

    internal static async Task<Progress> PrepareAsync(
        ClusterScope scope, IEnumerable<PlannedNode> nodes, string targetVersion)
    {
        var version = KubernetesVersion.Parse(targetVersion);

        // The checksum is pinned once, before the nodes ask for it at the same time.
        await UnitChange.KubeletAsync(scope, version);
        return await scope.OnEachAsync(nodes, async node =>
        {
            await DownloadAsync(scope, node, version);
            return Progress.Done;
        });
    }

    internal static async Task DownloadAsync(ClusterScope scope, INode node, KubernetesVersion version)
    {
        var kubelet = await UnitChange.KubeletAsync(scope, version);
        var configuration = await scope.ConfigurationAsync(node.Name, version);
        foreach (var pod in configuration.StaticPods)
        {
            // During a soak, the control plane does not follow the node's version.
            var isControlPlane = StaticPods.ControlPlane.Contains(pod.Name);
            var image = isControlPlane ? Images.Component(pod.Name, version) : pod.Image;
            await node.PullAsync(image, scope.CancellationToken);
        }

        if (await scope.VersionAsync(node.Name) != version)
            await NodeBinaries.FetchAsync(scope, node, kubelet);
    }
}
