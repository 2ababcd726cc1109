using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Nodes.Files;

internal static class NodeUnits
{
    public const string InfraEtcd = Subjects.InfraEtcdUnit;
    public const string Flanneld = "flanneld.service";
    public const string Containerd = "containerd.service";
    public const string Kubelet = "kubelet.service";
    public const string MetadataFilter = "masterplan-metadata.service";
    public const string IngressAddress = "masterplan-ingress-address.service";

    /// <summary>A change of the spec can remove these from a node.</summary>
    public static IReadOnlyList<string> Optional { get; } = [SettingsFiles.Unit, IngressAddress];

    public static IReadOnlyList<NodeUnit> Render(NodeContext context, IReadOnlyList<NodeFile> files) =>
    [
        .. context.IsMaster ? [Unit(InfraEtcd, InfraEtcdUnit(context, InputsHash.Of(files, NodePaths.InfraEtcdPki)))]
            : Array.Empty<NodeUnit>(),
        .. context.Spec.Network.IsFlannel() ? [Unit(Flanneld, FlanneldUnit(context, InputsHash.Of(files, NodePaths.FlanneldPki)))]
            : Array.Empty<NodeUnit>(),
        new(Containerd, TextFile.Readable($"{NodePaths.Units}/{Containerd}.d/10-masterplan.conf",
            ContainerdDropIn(InputsHash.Of(files, NodePaths.ContainerdConfig)))),
        .. context.Spec.HidesMetadata() ? [Unit(MetadataFilter, MetadataFilterUnit)] : Array.Empty<NodeUnit>(),
        .. context.IngressAddress is null ? Array.Empty<NodeUnit>() : [Unit(IngressAddress, IngressAddressUnit(context.IngressAddress))],
        .. SettingsFiles.Units(context.Settings, files),
        OfKubelet(context, files),
    ];

    private static NodeUnit OfKubelet(NodeContext context, IReadOnlyList<NodeFile> files)
    {
        var pki = NodePaths.KubernetesPki;
        var inputs = InputsHash.Of(files, NodePaths.KubeletConfig, NodePaths.Kubeconfig("kubelet"), $"{pki}/kubelet.", $"{pki}/ca.crt");
        return new(Kubelet, TextFile.ForRoot(context.Spec, $"{NodePaths.Units}/{Kubelet}", KubeletUnit(context, inputs)));
    }

    private static NodeUnit Unit(string name, string text) => new(name, TextFile.Readable($"{NodePaths.Units}/{name}", text));

    private static string Lines(IEnumerable<string> flags) => UnitText.Arguments(flags, " \\\n  ");

    private static string Protection(NodeContext context) => context.Spec.ProtectsDaemons() ? "\nOOMScoreAdjust=-999" : "";

    private static string InfraEtcdUnit(NodeContext context, string inputs) =>
        $"""
        # inputs {inputs}
        [Unit]
        Description=infra-etcd, for flanneld and the reboot lock
        Wants=network-online.target
        After=network-online.target masterplan-unpack.service
        StartLimitIntervalSec=0

        [Service]
        Type=notify
        ExecStartPre=/usr/bin/mkdir -p -m 0700 /var/lib/infra-etcd
        ExecStart={NodePaths.Binaries}/etcd \
          {Lines(EtcdFlags.Render(context, EtcdCluster.Infra))}
        Restart=always
        RestartSec=5s
        KillMode=mixed
        TimeoutStartSec=infinity
        TimeoutStopSec=60s
        LimitNOFILE=65536{Protection(context)}

        [Install]
        WantedBy=multi-user.target

        """;

    private static string FlanneldUnit(NodeContext context, string inputs) =>
        $"""
        # inputs {inputs}
        [Unit]
        Description=flanneld, the pod network
        Wants=network-online.target
        After=network-online.target masterplan-unpack.service
        StartLimitIntervalSec=0

        [Service]
        Type=notify
        ExecStart={NodePaths.Binaries}/flanneld \
          {Lines(FlanneldFlags(context))}
        Restart=always
        RestartSec=5s
        TimeoutStartSec=infinity
        # After a restore of etcd, it ignores SIGTERM for minutes. It has nothing to save.
        TimeoutStopSec=5s{Protection(context)}

        [Install]
        WantedBy=multi-user.target

        """;

    private static IEnumerable<string> FlanneldFlags(NodeContext context) =>
    [
        $"--etcd-endpoints={context.EtcdEndpoints(EtcdCluster.Infra.ClientPort)}",
        "--etcd-prefix=/coreos.com/network",
        $"--etcd-cafile={NodePaths.FlanneldPki}/ca.crt",
        $"--etcd-certfile={NodePaths.FlanneldPki}/client.crt",
        $"--etcd-keyfile={NodePaths.FlanneldPki}/client.key",
        $"--public-ip={context.Address}",
        .. context.Spec.Network.Private.Length > 0 ? [$"--iface={context.Address}"] : Array.Empty<string>(),
        "--ip-masq=true",
        "--iptables-resync=60",
        "--subnet-file=/run/flannel/subnet.env",
        "--healthz-ip=127.0.0.1",
        "--healthz-port=8471",
    ];

    private static string ContainerdDropIn(string inputs) =>
        $"""
        # inputs {inputs}
        [Service]
        Environment=CONTAINERD_CONFIG={NodePaths.ContainerdConfig}

        """;

    // Packets of pods are forwarded; those of the node and of pods on its network are not. In the table filter, the pod network's own
    // rules could accept a packet first. nft is not used, because it may fail on the tables that kube-proxy's newer nft has written.
    private const string MetadataFilterUnit =
        """
        [Unit]
        Description=Keep pods from the metadata server

        [Service]
        Type=oneshot
        RemainAfterExit=yes
        ExecStart=/usr/sbin/iptables --wait --table mangle --insert FORWARD --destination 169.254.169.254 --jump DROP

        [Install]
        WantedBy=multi-user.target

        """;

    // An instance cannot reach a managed elastic IP that it holds, so its own haproxy answers. The label also finds an earlier address.
    private static string IngressAddressUnit(string address) =>
        $"""
        [Unit]
        Description=Answer pods at the elastic IP of ingress

        [Service]
        Type=oneshot
        RemainAfterExit=yes
        ExecStart=/usr/bin/ip address replace {UnitText.Argument($"{address}/32")} dev lo scope host label lo:ingress
        ExecStop=/usr/bin/ip address flush dev lo label lo:ingress

        [Install]
        WantedBy=multi-user.target

        """;

    /// <summary>No pod starts before the filter is in place.</summary>
    private static string Filtered(NodeContext context) =>
        context.Spec.HidesMetadata() ? $"\nRequires={MetadataFilter}\nAfter={MetadataFilter}" : "";

    private static string KubeletUnit(NodeContext context, string inputs) =>
        $"""
        # inputs {inputs}
        # version {context.Version}
        [Unit]
        Description=kubelet
        Wants=containerd.service network-online.target
        After=containerd.service network-online.target{Filtered(context)}
        StartLimitIntervalSec=0

        [Service]
        ExecStartPre=/usr/bin/mkdir -p -m 0700 {NodePaths.Manifests} /var/log/kubernetes/audit{(context.IsMaster
            ? $" {EtcdCluster.Kubernetes.DataFolder}" : "")}
        ExecStart={NodePaths.Binaries}/kubelet \
          {Lines(KubeletFlags(context))}
        Restart=always
        RestartSec=5s

        [Install]
        WantedBy=multi-user.target

        """;

    private static IEnumerable<string> KubeletFlags(NodeContext context) =>
    [
        $"--config={NodePaths.KubeletConfig}",
        $"--kubeconfig={NodePaths.Kubeconfig("kubelet")}",
        $"--hostname-override={context.Node.Name}",
        $"--node-ip={context.Address}",
        $"--provider-id={ClusterPlan.ProviderId(context.InstanceId)}",
        "--node-labels=" + string.Join(',', context.Plan.TopologyLabels.Select(label => $"{label.Key}={label.Value}")),
    ];
}

internal static class NodePaths
{
    public const string Kubernetes = "/etc/kubernetes";
    public const string KubernetesPki = "/etc/kubernetes/pki";
    public const string EtcdPki = "/etc/kubernetes/pki/etcd";
    public const string Manifests = "/etc/kubernetes/manifests";
    public const string InfraEtcdPki = "/etc/infra-etcd/pki";
    public const string FlanneldPki = "/etc/flanneld/pki";
    public const string KubeletConfig = "/var/lib/kubelet/config.yaml";
    public const string RegistryLogins = "/var/lib/kubelet/config.json";
    public const string KubeProxyConfig = "/var/lib/kube-proxy/config.yaml";
    public const string Haproxy = "/etc/haproxy";
    public const string ContainerdConfig = "/etc/containerd/config.toml";
    public const string MirrorsPrefix = "/etc/containerd/mirrors-";
    public const string PrivateInterfaces = "/etc/systemd/network/90-private.network";
    public const string Units = "/etc/systemd/system";
    public const string Binaries = "/opt/bin";
    public const string CniBinaries = "/opt/cni/bin";
    public const string RestartsDue = "/var/lib/masterplan/restarts-due";
    public const string AgentsRestarted = "/var/lib/masterplan/agents-restarted";
    public const string PrivateNetworks = "/var/lib/masterplan/private-networks";
    public const string Downloads = "/opt/masterplan";
    public const string CniConfig = "/etc/cni/net.d/10-flannel.conflist";
    internal const string UpdateConfig = "/etc/flatcar/update.conf";

    /// <summary>update-engine creates it when a new version waits for a reboot. A boot clears it.</summary>
    internal const string RebootRequired = "/run/reboot-required";

    public static string Kubeconfig(string component) => $"{Kubernetes}/{component}.conf";
}

/// <summary>The file contains a hash of everything that the unit reads, so the unit is restarted only if its file changed.</summary>
internal sealed record NodeUnit(string Name, NodeFile File)
{
    /// <summary>On the node while a restart is due, so that an interrupted step restarts the unit later.</summary>
    public NodeFile RestartDue { get; } = TextFile.Readable($"{NodePaths.RestartsDue}/{Name}", "");
}
