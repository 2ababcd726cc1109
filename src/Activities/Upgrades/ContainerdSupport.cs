using k8s.Models;
using Masterplan.Activities.Clusters.Specs;

namespace Masterplan.Activities.Upgrades;

/// <summary>containerd's RELEASES.md recommends 2.3 or 2.4 for Kubernetes 1.37.</summary>
internal static class ContainerdSupport
{
    private static readonly Version Recommended = new(2, 3);

    public static IEnumerable<string> Warnings(IEnumerable<V1Node> nodes, KubernetesVersion target)
    {
        var oldest = nodes.MinBy(VersionOf);
        if (target.Minor >= 37 && VersionOf(oldest) is { } version && version < Recommended)
        {
            yield return $"Node '{oldest.Name()}' has containerd {version}. "
                + $"For Kubernetes {target}, containerd recommends {Recommended} or later.";
        }
    }

    private static Version? VersionOf(V1Node? node)
    {
        var reported = node?.Status?.NodeInfo?.ContainerRuntimeVersion ?? "";
        var number = reported.Split('/')[^1].Split('-', '+', '~')[0];
        return Version.TryParse(number, out var version) ? version : null;
    }
}
