namespace Masterplan.Activities.Clusters.Specs;

/// <summary>
/// A change of the flags, units or files of nodes restarts what reads them. So it gets a new version, which existing clusters adopt on
/// request. CHANGELOG.md lists the versions.
/// </summary>
internal static class SettingsVersions
{
    public const int Newest = 10;

    private static readonly (int Version, string Effect)[] Effects =
    [
        (2, "containerd, infra-etcd and flanneld are killed last when memory runs out."),
        (2, "A stopping API server serves until the elastic IP has noticed."),
        (3, "Nodes and their pods reach all ports of other nodes, except those of etcd and the ingress controller."),
        (3, "The ingress controller answers only requests that came through a worker's haproxy."),
        (3, "Pods cannot reach the metadata server, unless they use the host's network."),
        (3, "Approved CertificateSigningRequests get certificates from a separate CA, which the API servers trust."),
        (3, "The keys of service account tokens are announced at the cluster's endpoint."),
        (3, "CoreDNS imports your own zones and settings from the ConfigMap coredns-custom."),
        (4, "The volume key works only in the cluster's zone."),
        (4, "The storage class exoscale-sbs-retain keeps a volume when its PVC is deleted."),
        (5, "CoreDNS has one replica for every 16 workers, and at least two."),
        (6, "Traefik answers 503 for an Ingress without endpoints, and matches prefixes by whole segments."),
        (6, "Traefik allows ten minutes for an upload."),
        (7, "haproxy keeps its open connections when masters or CAs change."),
        (8, "The traffic probe has an Ingress, through which health tests the controller's routing."),
        (8, "The traffic probe has a NetworkPolicy, so its tests work beside a default-deny policy."),
        (9, "The volume driver's attacher waits two minutes for an attachment, instead of 15 seconds."),
        (10, "Traefik redirects an Ingress with TLS to HTTPS, from its next change on. This needs Kubernetes 1.36."),
        (10, "A restart of CoreDNS keeps its pods on different workers."),
        (10, "Pods reach their own sites at the elastic IP of ingress."),
        (10, "The kubelet's files, Traefik's role and the volume driver's sidecars follow the CIS benchmark."),
    ];

    /// <summary>What a cluster gains between two versions, one sentence each.</summary>
    public static IEnumerable<string> Between(int current, int desired) =>
        Effects.Where(entry => entry.Version > current && entry.Version <= desired).Select(entry => entry.Effect);

    /// <summary>The kernel kills containerd, infra-etcd and flanneld last when memory runs out.</summary>
    public static bool ProtectsDaemons(this ClusterSpec spec) => spec.SettingsVersion >= 2;

    /// <summary>A stopping API server serves until the elastic IP has noticed.</summary>
    public static bool OutlastsHealthChecks(this ClusterSpec spec) => spec.SettingsVersion >= 2;

    public static bool ConnectsNodes(this ClusterSpec spec) => spec.SettingsVersion >= 3;

    public static bool GuardsIngress(this ClusterSpec spec) => spec.SettingsVersion >= 3;

    public static bool HidesMetadata(this ClusterSpec spec) => spec.SettingsVersion >= 3;

    public static bool ImportsDnsZones(this ClusterSpec spec) => spec.SettingsVersion >= 3;

    public static bool SignsRequests(this ClusterSpec spec) => spec.SettingsVersion >= 3;

    public static bool AnnouncesKeysAtEndpoint(this ClusterSpec spec) => spec.SettingsVersion >= 3;

    public static bool LimitsVolumeKey(this ClusterSpec spec) => spec.SettingsVersion >= 4;

    public static bool OffersKeptVolumes(this ClusterSpec spec) => spec.SettingsVersion >= 4;

    public static bool ScalesDns(this ClusterSpec spec) => spec.SettingsVersion >= 5;

    public static bool RoutesStrictly(this ClusterSpec spec) => spec.SettingsVersion >= 6;

    public static bool ReloadsHaproxy(this ClusterSpec spec) => spec.SettingsVersion >= 7;

    public static bool ExtendsProbe(this ClusterSpec spec) => spec.SettingsVersion >= 8;

    public static bool WaitsForAttachments(this ClusterSpec spec) => spec.SettingsVersion >= 9;

    public static bool RedirectsToHttps(this ClusterSpec spec) => spec.SettingsVersion >= 10;

    public static bool AnswersAtIngressAddress(this ClusterSpec spec) => spec.SettingsVersion >= 10 && spec.AddOns.IngressElasticIp;

    /// <summary>Otherwise, the old pods of a rollout count too, and all new ones can land on one worker.</summary>
    public static bool SpreadsNewDnsPods(this ClusterSpec spec) => spec.SettingsVersion >= 10;

    public static bool FollowsCis(this ClusterSpec spec) => spec.SettingsVersion >= 10;
}
