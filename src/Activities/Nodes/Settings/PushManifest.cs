using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes.AddOns;
using Masterplan.Activities.Nodes.Driver;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Nodes.Settings;

[Activity("Masterplan", "Kubernetes",
    "Applies an add-on's objects to the API server, or changes static pods on a node. "
    + "A new pod starts only when the old one and its ports are gone.",
    DisplayName = "Push manifest")]
[Needs(Need.ControlPlane, Need.ConfiguredNode)]
public sealed class PushManifest : ClusterActivity, IPreviewed, IOnlyChanges
{
    [Required]
    [Input(
        DisplayName = "Manifest",
        Description = "The name of an add-on or static pod, as in coredns or kube-apiserver. "
            + "Static pods separated by commas change at the same time.")]
    public Input<string> Manifest { get; set; } = default!;

    [Input(
        DisplayName = "Node",
        Description = "The node of a static pod. Leave it empty for an add-on, and inside 'For each node'.")]
    public Input<string> Node { get; set; } = new("");

    [Input(
        DisplayName = "Version",
        Description = "The Kubernetes version of a static pod; empty keeps the node's.")]
    public Input<string> TargetVersion { get; set; } = new("");

    protected override Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var manifest = scope.Context.Get(Manifest) ?? "";
        var node = NodeIn(scope);
        var isStaticPod = node.Length > 0;
        if (isStaticPod)
            return ReplaceStaticPodsAsync(scope, node, manifest.Split(',', StringSplitOptions.TrimEntries));

        return AddOnInstaller.AdvanceAsync(scope, AddOn.Named(manifest));
    }

    internal override string NodeIn(ClusterScope scope)
    {
        var isAddOn = AddOn.All.Any(addOn => addOn.Name == scope.Context.Get(Manifest));
        return isAddOn ? scope.OptionalNode(Node) : scope.NamedOrCurrentNode(Node);
    }

    /// <summary>If a port is busy, <see cref="StaticPodChange"/> throws a transient fault, and the step is retried.</summary>
    private async Task<Progress> ReplaceStaticPodsAsync(ClusterScope scope, string name, string[] podNames)
    {
        var version = VersionOf(scope);
        if (version is not null)
            await BeginVersionAsync(scope, name, podNames, version.Value);

        var desired = await scope.ConfigurationAsync(name, version);
        var pods = podNames.Select(pod => PodNamed(pod, desired, name)).ToList();

        await using var node = await scope.OpenAsync(name);
        return await new NodeDriver(scope, node, desired).ReplaceAsync(pods);
    }

    private static async Task BeginVersionAsync(ClusterScope scope, string name, string[] podNames, KubernetesVersion version)
    {
        var running = await scope.ConfigurationAsync(name);
        var programs = podNames.Select(pod => PodNamed(pod, running, name).Name).ToList();
        await scope.Interlock.CheckSkewAsync(scope, name, programs, version);

        var ofControlPlane = programs.Intersect(StaticPods.ControlPlane).ToList();
        if (ofControlPlane.Count > 0)
            await UpgradeJournal.NoteProgramsAsync(scope, name, ofControlPlane, version);
    }

    private static StaticPod PodNamed(string name, NodeConfiguration desired, string node) =>
        desired.StaticPods.FirstOrDefault(pod => pod.Name == name)
        ?? throw new ConfigurationException("The manifest", "manifest", $"Node '{node}' runs no static pod '{name}'.");

    /// <summary>Null if the node keeps its version.</summary>
    private KubernetesVersion? VersionOf(ClusterScope scope)
    {
        if (string.IsNullOrEmpty(scope.Context.Get(TargetVersion)))
            return null;

        return VersionInput.Read(scope, TargetVersion);
    }
}
