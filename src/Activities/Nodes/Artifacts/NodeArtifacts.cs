using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Files;

namespace Masterplan.Activities.Nodes.Artifacts;

internal static class NodeArtifacts
{
    public const string UnpackUnit = "masterplan-unpack.service";

    public static readonly IReadOnlyList<string> EtcdPrograms = ["etcd", "etcdctl", "etcdutl"];
    public static readonly IReadOnlyList<string> CniPlugins = ["bridge", "host-local", "loopback", "portmap"];

    public static string KubeletUrl(KubernetesVersion version) => $"https://dl.k8s.io/{version}/bin/linux/amd64/kubelet";

    public static string EtcdUrl(ClusterSpec spec) =>
        $"https://github.com/etcd-io/etcd/releases/download/{spec.Etcd.Version}/{EtcdFolder(spec)}.tar.gz";

    public static string EtcdFolder(ClusterSpec spec) => $"etcd-{spec.Etcd.Version}-linux-amd64";

    public static string FlanneldUrl(ClusterSpec spec) =>
        $"https://github.com/flannel-io/flannel/releases/download/{spec.Network.FlannelVersion}/flanneld-amd64";

    public static string CniPluginsUrl(ClusterSpec spec) =>
        $"https://github.com/containernetworking/plugins/releases/download/{spec.Network.CniPluginsVersion}/"
            + $"cni-plugins-linux-amd64-{spec.Network.CniPluginsVersion}.tgz";

    public static string FlannelCniPluginUrl(ClusterSpec spec) =>
        $"https://github.com/flannel-io/cni-plugin/releases/download/{spec.Network.FlannelCniPluginVersion}/flannel-amd64";

    /// <summary>Not among <c>Urls</c>: only the master that installs a chart downloads it.</summary>
    public static string HelmUrl(ClusterSpec spec) => $"https://get.helm.sh/helm-{spec.HelmVersion}-linux-amd64.tar.gz";

    public static IReadOnlyList<string> Urls(ClusterSpec spec, KubernetesVersion version) => spec.Network.IsFlannel()
        ? [KubeletUrl(version), EtcdUrl(spec), FlanneldUrl(spec), CniPluginsUrl(spec), FlannelCniPluginUrl(spec)]
        : [KubeletUrl(version), EtcdUrl(spec), CniPluginsUrl(spec)];

    public static IEnumerable<string> Urls(ClusterSpec spec, KubernetesVersion version, NodeRole role) =>
        Urls(spec, version).Where(url => role == NodeRole.Master || url != EtcdUrl(spec));

    /// <summary>A program from the last archive that a node unpacks.</summary>
    public static string Unpacked(NodeRole role) =>
        role == NodeRole.Master ? $"{NodePaths.Binaries}/etcdctl" : $"{NodePaths.CniBinaries}/portmap";

    public static string Path(string url) => url switch
    {
        _ when url.EndsWith("/kubelet", StringComparison.Ordinal) => $"{NodePaths.Binaries}/kubelet",
        _ when url.EndsWith("/flanneld-amd64", StringComparison.Ordinal) => $"{NodePaths.Binaries}/flanneld",
        _ when url.EndsWith("/flannel-amd64", StringComparison.Ordinal) => $"{NodePaths.CniBinaries}/flannel",
        _ => $"{NodePaths.Downloads}/{url[(url.LastIndexOf('/') + 1)..]}",
    };

    /// <summary>The first folder of a mirror is the upstream host.</summary>
    public static string Download(ClusterSpec spec, string url) =>
        spec.Artifacts.Mirror.Length == 0 ? url
            : $"{spec.Artifacts.Mirror.TrimEnd('/')}/{url[(url.IndexOf("//", StringComparison.Ordinal) + 2)..]}";
}
