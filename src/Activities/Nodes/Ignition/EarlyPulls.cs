using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Nodes.Ignition;

/// <summary>The workers of a new cluster are idle until its control plane runs, so they pull images at their first boot.</summary>
internal static class EarlyPulls
{
    /// <summary>An add-on has at most two replicas, and the scheduler prefers nodes that have their images.</summary>
    private const int WorkersWithAddOns = 3;

    public static IEnumerable<string> Images(ClusterPlan plan, PlannedNode node, KubernetesVersion version)
    {
        // containerd learns of mirrors only when the node is configured.
        if (node.Role == NodeRole.Master || plan.Spec.Artifacts.Registries.Count > 0)
            return [];
        string[] staticPods = [plan.Spec.Images.Haproxy, Files.Images.Component(StaticPods.KubeProxy, version)];
        var hasAddOns = plan.Workers.Take(WorkersWithAddOns).Any(worker => worker.Name == node.Name);
        return hasAddOns ? staticPods.Union(AddOnImages(plan.Spec)) : staticPods;
    }

    /// <summary>The boot does not wait for the unit. If the pull fails, the kubelet repeats it when it needs the image.</summary>
    public static string Unit(string image) =>
        $"""
        [Unit]
        Description=Pull an image early
        ConditionPathExists=!{NodePaths.KubeletConfig}
        DefaultDependencies=no
        Wants=containerd.service network-online.target
        After=containerd.service network-online.target

        [Service]
        Type=oneshot
        ExecStart=-crictl pull {UnitText.Argument(image)}

        [Install]
        WantedBy=multi-user.target

        """;

    private static IEnumerable<string> AddOnImages(ClusterSpec spec)
    {
        var paths = AddOnCatalog.All.Where(addOn => addOn.IsWanted(spec)).SelectMany(addOn => addOn.Images).ToHashSet();
        return SpecField.AllOf(spec).Where(field => paths.Contains(field.Path)).Select(field => field.Text);
    }
}
