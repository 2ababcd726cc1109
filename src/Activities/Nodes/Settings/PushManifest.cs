using Masterplan.Activities.AddOns;
using Masterplan.Activities.Driver;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Records;
using Masterplan.Activities.Scopes;
using Masterplan.Activities.Specs;
using Masterplan.Activities.Steps;

namespace Masterplan.Activities.Kubernetes;

[Activity("Masterplan", "Kubernetes",
    "Applies an add-on's objects to the API server, or changes static pods on a node. "
    + "A new pod starts only when the old one and its ports are gone.",
    DisplayName = "Push manifest")]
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
        Description = "The node of a static pod; empty pushes an add-on to the API server.")]
    public Input<string> Node { get; set; } = new("");

    [Input(
        DisplayName = "Version",
        Description = "The Kubernetes version of a static pod; empty keeps the node's.")]
    public Input<string> TargetVersion { get; set; } = new("");

    protected override Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var manifest = scope.Context.Get(Manifest) ?? "";
        var node = scope.OptionalNode(Node);
        if (node.Length > 0)
            return ToNodeAsync(scope, manifest, node);
        return AddOnInstaller.AdvanceAsync(scope, AddOn.Named(manifest));
    }

    Task IPreviewed.PreviewAsync(ClusterScope scope) => AttemptAsync(scope);

    private async Task<Progress> ToNodeAsync(ClusterScope scope, string manifest, string name)
    {
        var version = scope.Context.Get(TargetVersion) is { Length: > 0 } text
            ? KubernetesVersion.Parse(text)
            : (KubernetesVersion?)null;
        var desired = await scope.ConfigurationAsync(name, version);
        var pods = manifest.Split(',', StringSplitOptions.TrimEntries)
            .Select(wanted => desired.StaticPods.FirstOrDefault(pod => pod.Name == wanted)
                ?? throw new ConfigurationException(
                    "The manifest", "manifest", $"Node '{name}' runs no static pod '{wanted}'."))
            .ToList();
        await using var node = await scope.OpenAsync(name);
        return await new NodeDriver(scope, node, desired).ReplaceAsync(pods) ?? Progress.Done;
    }
}
