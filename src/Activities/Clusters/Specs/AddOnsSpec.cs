using System.ComponentModel;

namespace Masterplan.Activities.Specs;

public sealed record AddOnsSpec
{
    [Description("Cluster DNS.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.Operator)]
    public bool CoreDns { get; init; } = true;

    [Description("Resource metrics for kubectl top and autoscaling.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.Operator)]
    public bool MetricsServer { get; init; } = true;

    [Description("The ingress controller behind the workers' ports 80 and 443: nginx (F5 NGINX Ingress Controller), "
        + "traefik (Ingress and the Gateway API) or none.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.Operator)]
    public string Ingress { get; init; } = "nginx";

    [Description("A second controller that runs, but gets no requests from outside: nginx, traefik or none. It prepares a move.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.Operator)]
    public string StandbyIngress { get; init; } = "none";

    [Description("A managed elastic IP that leads to ports 80 and 443 of the workers, and stays when they are replaced.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.Operator)]
    public bool IngressElasticIp { get; init; }

    [Description("Persistent volumes on Exoscale's block storage, and their snapshots. Masterplan's own API key must be allowed to manage "
        + "IAM roles and API keys.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.Operator)]
    public bool Volumes { get; init; } = true;

    [Description("Network policies are enforced, by kube-network-policies. Without it, they have no effect. Cilium always enforces "
        + "them itself.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.Operator)]
    public bool NetworkPolicies { get; init; } = true;

    [Description("Services of type LoadBalancer get a managed elastic IP each, while Masterplan's server runs.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.Operator)]
    public bool LoadBalancers { get; init; } = true;

    [Description("An idle pod on every node, from which Masterplan tests the pod network, Services and DNS.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.Operator)]
    public bool TrafficProbe { get; init; } = true;

    [Description("Host and port at which pods reach Masterplan's server, as in masterplan.example.org:8443. It installs cluster-autoscaler "
        + "for the pools that have limits (autoscale).")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.Operator)]
    public string Autoscaler { get; init; } = "";
}

/// <summary>Images are fields of the spec, so that each cluster keeps its own when a release has newer ones.</summary>
public sealed record ImagesSpec
{
    /// <summary>The version that Kubernetes 1.36 uses.</summary>
    internal const string DefaultPause = "registry.k8s.io/pause:3.10.2";

    /// <summary>The long-term release line.</summary>
    internal const string DefaultHaproxy = "docker.io/library/haproxy:3.2.27-alpine";

    [Description("The sandbox container of every pod.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.AdminUnlessDefault)]
    public string Pause { get; init; } = DefaultPause;

    [Description("The proxy on each worker, in front of the API servers and the ingress controller.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.AdminUnlessDefault)]
    public string Haproxy { get; init; } = DefaultHaproxy;

    [Description("CoreDNS.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.AdminUnlessDefault)]
    public string CoreDns { get; init; } = "registry.k8s.io/coredns/coredns:v1.14.7"
        + "@sha256:7efd3c635b03efd68c4e8398fc45f0d993d0e9ab016f72c1cefb0fd6d01aa286";

    [Description("metrics-server.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.AdminUnlessDefault)]
    public string MetricsServer { get; init; } = "registry.k8s.io/metrics-server/metrics-server:v0.9.1"
        + "@sha256:9b0ba1926e1d3089673f45461c3c1416109dea33b3ba3434048defd380df329b";

    [Description("The ingress controller Traefik.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.AdminUnlessDefault)]
    public string Traefik { get; init; } = "docker.io/library/traefik:v3.7.20";

    [Description("The ingress controller NGINX.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.AdminUnlessDefault)]
    public string Ingress { get; init; } = $"docker.io/nginx/nginx-ingress:{SupportedVersions.NginxIngress}"
        + "@sha256:379143154a02d16e4b7d56ad505636bdf73b2c190825ef023c803958ba5eb57c";

    [Description("kube-network-policies.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.AdminUnlessDefault)]
    public string NetworkPolicies { get; init; } = "registry.k8s.io/networking/kube-network-policies:v1.1.2"
        + "@sha256:c671f98e444825d57c590c92da1b5e66070917c4d3dff1f9279775e6b73254fe";

    [Description("Cilium's agent.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.AdminUnlessDefault)]
    public string Cilium { get; init; } = "quay.io/cilium/cilium:v1.20.5"
        + "@sha256:aa72499f075ad729947ea91b026218aceba24f1a8e4534bf36b8368c7c561526";

    [Description("Cilium's operator.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.AdminUnlessDefault)]
    public string CiliumOperator { get; init; } = "quay.io/cilium/operator-generic:v1.20.5"
        + "@sha256:c6e7de6665aa9701db86c4fe46828a75a0d167afe084a9ffb5bce34b2c4fa8c4";

    [Description("cluster-autoscaler.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.AdminUnlessDefault)]
    public string Autoscaler { get; init; } = $"registry.k8s.io/autoscaling/cluster-autoscaler:{SupportedVersions.ClusterAutoscaler}"
        + "@sha256:461388d03eb5b55db58941ee7a81d9a619dd15302b01cbab9f5a9946715994b4";

    [Description("Exoscale's CSI driver.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.AdminUnlessDefault)]
    public string VolumeDriver { get; init; } = "docker.io/exoscale/csi-driver:0.34.7";

    [Description("The sidecar csi-provisioner.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.AdminUnlessDefault)]
    public string VolumeProvisioner { get; init; } = "registry.k8s.io/sig-storage/csi-provisioner:v3.6.0"
        + "@sha256:6de50bacfd72627ffe4209e3db8ad7391d04ea6fb741bf51feab6c5dcfd80002";

    [Description("The sidecar csi-attacher.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.AdminUnlessDefault)]
    public string VolumeAttacher { get; init; } = "registry.k8s.io/sig-storage/csi-attacher:v4.4.1"
        + "@sha256:033c2e5d3a190686c32298e0ae972a79aff903958db204a084c503356e66967d";

    [Description("The sidecar csi-snapshotter.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.AdminUnlessDefault)]
    public string VolumeSnapshotter { get; init; } = "registry.k8s.io/sig-storage/csi-snapshotter:v6.3.0"
        + "@sha256:93fbf54dd67f586428ea339743160e1a5110c058afde3c2e824f11fbc6efae53";

    [Description("The snapshot controller.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.AdminUnlessDefault)]
    public string VolumeSnapshotController { get; init; } = "registry.k8s.io/sig-storage/snapshot-controller:v6.3.0"
        + "@sha256:0576eac2184b2bca88f30ada56dfec1e98fa8045e27ecb6aedff23c48534a3ca";

    [Description("The sidecar csi-resizer.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.AdminUnlessDefault)]
    public string VolumeResizer { get; init; } = "registry.k8s.io/sig-storage/csi-resizer:v1.9.0"
        + "@sha256:f1f352df97874442624fcef23eab04aa038f66cb0e361212f6ec09e92998184d";

    [Description("The liveness probe of the driver's controller.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.AdminUnlessDefault)]
    public string VolumeControllerProbe { get; init; } = "registry.k8s.io/sig-storage/livenessprobe:v2.11.0"
        + "@sha256:82adbebdf5d5a1f40f246aef8ddbee7f89dea190652aefe83336008e69f9a89f";

    [Description("The sidecar csi-node-driver-registrar.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.AdminUnlessDefault)]
    public string VolumeRegistrar { get; init; } = "registry.k8s.io/sig-storage/csi-node-driver-registrar:v2.16.0"
        + "@sha256:ab482308a4921e28a6df09a16ab99a457e9af9641ff44fb1be1a690d07ce8b70";

    [Description("The liveness probe of the driver on each node.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.AdminUnlessDefault)]
    public string VolumeNodeProbe { get; init; } = "registry.k8s.io/sig-storage/livenessprobe:v2.18.0"
        + "@sha256:c4cc074199c045dd73ab85f28897e2a32f4d6f38ffdba4f3b13b8007ccbd3570";
}
