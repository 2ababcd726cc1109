namespace Masterplan.Activities.Clusters.Specs;

/// <summary>
/// The versions and images that a new cluster gets. A cluster keeps its own until somebody adopts newer defaults.
/// After a change, update the generated files.
/// </summary>
internal static class Pins
{
    /// <summary>Raise it only to a release that two independent sources confirm, because no node boots without its kubelet.</summary>
    public const string Kubernetes = "v1.36.8";

    public const string Etcd = "v3.6.18";
    public const string Flatcar = "4757.2.6";
    public const string Flannel = "v0.28.11";
    public const string CniPlugins = "v1.9.1";
    public const string FlannelCniPlugin = "v1.9.1-flannel3";
    public const string Helm = "v4.3.3";

    /// <summary>The version that Kubernetes 1.36 uses.</summary>
    public const string Pause = "registry.k8s.io/pause:3.10.2";

    /// <summary>The long-term release line.</summary>
    public const string Haproxy = "docker.io/library/haproxy:3.2.31-alpine";

    public const string Traefik = "docker.io/library/traefik:v3.8.3";

    /// <summary>Traefik 3.8 needs the CRDs of Gateway API 1.7, and Masterplan never changes the CRDs of an existing cluster.</summary>
    public const string EarlierTraefik = "docker.io/library/traefik:v3.7.23";

    public const string Nginx = "docker.io/nginx/nginx-ingress:5.8.2";
    public const string VolumeDriver = "docker.io/exoscale/csi-driver:0.34.7";

    public const string CoreDns =
        "registry.k8s.io/coredns/coredns:v1.14.7@sha256:7efd3c635b03efd68c4e8398fc45f0d993d0e9ab016f72c1cefb0fd6d01aa286";

    public const string MetricsServer =
        "registry.k8s.io/metrics-server/metrics-server:v0.9.2@sha256:4d9d1c00911c693b5c17f5306c76955822a9c4b822ae6e8d37ff6829b5eadbd1";

    public const string NetworkPolicies =
        "registry.k8s.io/networking/kube-network-policies:v1.1.2@sha256:c671f98e444825d57c590c92da1b5e66070917c4d3dff1f9279775e6b73254fe";

    public const string Cilium =
        "quay.io/cilium/cilium:v1.20.5@sha256:aa72499f075ad729947ea91b026218aceba24f1a8e4534bf36b8368c7c561526";

    public const string CiliumOperator =
        "quay.io/cilium/operator-generic:v1.20.5@sha256:c6e7de6665aa9701db86c4fe46828a75a0d167afe084a9ffb5bce34b2c4fa8c4";

    /// <summary>Installed with every Kubernetes version, although upstream recommends the cluster's own minor version.</summary>
    public const string Autoscaler =
        "registry.k8s.io/autoscaling/cluster-autoscaler:v1.36.1@sha256:461388d03eb5b55db58941ee7a81d9a619dd15302b01cbab9f5a9946715994b4";

    public const string VolumeProvisioner =
        "registry.k8s.io/sig-storage/csi-provisioner:v3.6.0@sha256:6de50bacfd72627ffe4209e3db8ad7391d04ea6fb741bf51feab6c5dcfd80002";

    public const string VolumeAttacher =
        "registry.k8s.io/sig-storage/csi-attacher:v4.4.1@sha256:033c2e5d3a190686c32298e0ae972a79aff903958db204a084c503356e66967d";

    public const string VolumeSnapshotter =
        "registry.k8s.io/sig-storage/csi-snapshotter:v6.3.0@sha256:93fbf54dd67f586428ea339743160e1a5110c058afde3c2e824f11fbc6efae53";

    public const string VolumeSnapshotController =
        "registry.k8s.io/sig-storage/snapshot-controller:v6.3.0@sha256:0576eac2184b2bca88f30ada56dfec1e98fa8045e27ecb6aedff23c48534a3ca";

    public const string VolumeResizer =
        "registry.k8s.io/sig-storage/csi-resizer:v1.9.0@sha256:f1f352df97874442624fcef23eab04aa038f66cb0e361212f6ec09e92998184d";

    public const string VolumeControllerProbe =
        "registry.k8s.io/sig-storage/livenessprobe:v2.11.0@sha256:82adbebdf5d5a1f40f246aef8ddbee7f89dea190652aefe83336008e69f9a89f";

    public const string VolumeRegistrar = "registry.k8s.io/sig-storage/csi-node-driver-registrar:v2.16.0"
        + "@sha256:ab482308a4921e28a6df09a16ab99a457e9af9641ff44fb1be1a690d07ce8b70";

    public const string VolumeNodeProbe =
        "registry.k8s.io/sig-storage/livenessprobe:v2.18.0@sha256:c4cc074199c045dd73ab85f28897e2a32f4d6f38ffdba4f3b13b8007ccbd3570";
}
