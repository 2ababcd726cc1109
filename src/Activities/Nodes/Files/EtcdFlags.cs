using Masterplan.Activities.Certificates.Keys;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Nodes.Files;

internal static class EtcdFlags
{
    /// <summary>The API servers compact kubernetes-etcd; infra-etcd compacts itself.</summary>
    public static IReadOnlyList<string> Render(NodeContext context, EtcdCluster cluster) =>
    [
        $"--name={context.Node.Name}",
        $"--data-dir={cluster.DataFolder}",
        $"--listen-client-urls=https://127.0.0.1:{cluster.ClientPort},https://{context.Address}:{cluster.ClientPort}",
        $"--advertise-client-urls=https://{context.Address}:{cluster.ClientPort}",
        $"--listen-peer-urls={cluster.PeerUrl(context.Address)}",
        $"--initial-advertise-peer-urls={cluster.PeerUrl(context.Address)}",
        $"--listen-metrics-urls=http://127.0.0.1:{cluster.MetricsPort}",
        $"--initial-cluster={context.InitialCluster(cluster)}",
        $"--initial-cluster-token={context.Plan.Name}-{cluster.Id}",
        $"--initial-cluster-state={(context.EtcdJoins.ContainsKey(cluster.Id) ? "existing" : "new")}",
        "--client-cert-auth=true",
        $"--trusted-ca-file={cluster.Pki}/ca.crt",
        $"--cert-file={cluster.Pki}/server.crt",
        $"--key-file={cluster.Pki}/server.key",
        "--peer-client-cert-auth=true",
        $"--peer-trusted-ca-file={cluster.Pki}/ca.crt",
        $"--peer-cert-file={cluster.Pki}/peer.crt",
        $"--peer-key-file={cluster.Pki}/peer.key",
        .. cluster == EtcdCluster.Infra ? ["--auto-compaction-mode=periodic", "--auto-compaction-retention=1h"] : Array.Empty<string>(),
        $"--quota-backend-bytes={EtcdCluster.Quota}",
        "--snapshot-count=10000",
        "--watch-progress-notify-interval=5s",
        "--feature-gates=InitialCorruptCheck=true",
    ];
}

internal sealed record EtcdCluster(string Id, int ClientPort, int PeerPort, int MetricsPort, string Pki, string DataFolder,
    CertificateAuthorityName Authority)
{
    /// <summary>Bytes. A member with a larger database refuses changes.</summary>
    public const long Quota = 2L << 30;

    /// <summary>For flanneld and the reboot lock.</summary>
    public static EtcdCluster Infra { get; } = new("infra", 2379, 2380, 2381, NodePaths.InfraEtcdPki, "/var/lib/infra-etcd",
        CertificateAuthorityName.InfraEtcd);

    /// <summary>For the API servers.</summary>
    public static EtcdCluster Kubernetes { get; } = new("kubernetes", 12379, 12380, 12381, NodePaths.EtcdPki, Subjects.EtcdDataFolder,
        CertificateAuthorityName.KubernetesEtcd);

    public static IReadOnlyList<EtcdCluster> All { get; } = [Infra, Kubernetes];

    public string SnapshotFile => $"{DataFolder}.snapshot";

    public string PeerUrl(string address) => $"https://{address}:{PeerPort}";

    public static EtcdCluster Parse(string id) => id switch
    {
        "infra" => Infra,
        "kubernetes" => Kubernetes,
        _ => throw new ConfigurationException("The etcd cluster", "", $"'{id}' is neither 'infra' nor 'kubernetes'.") { Value = id },
    };
}
