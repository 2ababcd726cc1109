using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Artifacts;

namespace Masterplan.Activities.Kubernetes.AddOns;

internal sealed record ClusterArtifacts(IReadOnlyList<string> Binaries, IReadOnlyList<string> Images)
{
    private static readonly string[] Components =
        ["kube-apiserver", "kube-controller-manager", "kube-scheduler", "kube-proxy"];

    public static ClusterArtifacts Of(ClusterPlan plan, KubernetesVersion version)
    {
        var addOns = AddOnManifests.All.SelectMany(name => AddOnManifests.Render(name, plan))
            .Select(item => item["spec"]?["template"]?["spec"])
            .SelectMany(pod =>
                (pod?["initContainers"] as JsonArray ?? []).Concat(pod?["containers"] as JsonArray ?? []))
            .Select(container => container!["image"]!.GetValue<string>());
        string[] helm = plan.Spec.Charts.Count > 0 ? [NodeArtifacts.HelmUrl(plan.Spec)] : [];
        return new(
            [.. NodeArtifacts.Urls(plan.Spec, version), .. helm, .. GatewayDefinitions.Urls(plan.Spec)],
            [
                .. Components.Select(name => Nodes.Files.Images.Component(name, version)),
                Nodes.Files.Images.Etcd(plan.Spec),
                plan.Spec.Images.Haproxy,
                plan.Spec.Images.Pause,
                .. addOns.Except([plan.Spec.Images.Pause]),
            ]);
    }
}
