using Masterplan.Activities.Clusters.Specs;

namespace Masterplan.Activities.Certificates.Keys;

internal static class CertificateProfiles
{
    public const string ApiServer = "apiserver";
    public const string ApiServerKubeletClient = "apiserver-kubelet-client";
    public const string ApiServerEtcdClient = "apiserver-etcd-client";
    public const string FrontProxyClient = "front-proxy-client";
    public const string EtcdServer = "kubernetes-etcd-server";
    public const string EtcdPeer = "kubernetes-etcd-peer";
    public const string EtcdHealthcheck = "kubernetes-etcd-healthcheck-client";
    public const string InfraEtcdServer = "infra-etcd-server";
    public const string InfraEtcdPeer = "infra-etcd-peer";
    public const string InfraEtcdClient = "infra-etcd-healthcheck-client";
    public const string Flanneld = "flanneld";
    public const string ControllerManager = "controller-manager";
    public const string Scheduler = "scheduler";
    public const string KubeProxy = "kube-proxy";
    public const string KubeletClient = "kubelet-client";
    public const string KubeletServer = "kubelet-server";
    public const string MetricsServer = "metrics-server";
    public const string ClusterAutoscaler = "cluster-autoscaler";
    public const string SuperAdmin = "super-admin";

    /// <summary>The add-on `access` makes this group cluster-admin.</summary>
    public const string AdminGroup = "kubeadm:cluster-admins";

    /// <summary>Masterplan's server knows a cluster's autoscaler by this common name.</summary>
    public static string AutoscalerOf(string cluster) => $"{ClusterAutoscaler}:{cluster}";

    public static IReadOnlyList<CertificateProfile> ForCluster(ClusterPlan plan)
    {
        var superAdmin = CertificateProfile.ForClient(
            SuperAdmin, CertificateAuthorityName.Kubernetes, "kubernetes-super-admin", "system:masters");
        var ofAddOns = AddOnCatalog.All
            .OfType<ICertificateHolder>()
            .Select(addOn => addOn.CertificateFor(plan))
            .OfType<CertificateProfile>();

        return [superAdmin, .. ofAddOns];
    }

    /// <summary>A node with a public address may have another in a private network.</summary>
    public static IReadOnlyList<CertificateProfile> ForNode(
        ClusterPlan plan, PlannedNode node, string address, string elasticIp, string? privateAddress = null)
    {
        IReadOnlyList<CertificateProfile> profiles = EveryNode(plan, node, address);
        if (node.Role == NodeRole.Master)
            profiles = [.. profiles, .. ControlPlane(plan, node, address, elasticIp), .. Etcd(node, address)];

        if (privateAddress is null || privateAddress == address)
            return profiles;

        return [.. profiles.Select(profile => WithPrivateAddress(profile, privateAddress))];
    }

    private static CertificateProfile WithPrivateAddress(CertificateProfile profile, string privateAddress)
    {
        if (profile.Addresses.Count == 0)
            return profile;

        return profile with { Addresses = [.. profile.Addresses, privateAddress] };
    }

    private static CertificateProfile[] EveryNode(ClusterPlan plan, PlannedNode node, string address)
    {
        var authority = CertificateAuthorityName.Kubernetes;
        var user = $"system:node:{node.Name}";
        List<CertificateProfile> profiles =
        [
            CertificateProfile.ForClient(KubeletClient, authority, user, "system:nodes"),
            new(KubeletServer, authority, user, "system:nodes", KeyPurposes.Server, [node.Name], [address]),
            CertificateProfile.ForClient(KubeProxy, authority, "system:kube-proxy"),
        ];
        if (plan.Spec.Network.IsFlannel())
            profiles.Add(
                CertificateProfile.ForClient(
                    Flanneld, CertificateAuthorityName.InfraEtcd, EtcdUsers.Flanneld));

        return [.. profiles];
    }

    private static CertificateProfile[] ControlPlane(
        ClusterPlan plan, PlannedNode node, string address, string elasticIp)
    {
        var kubernetes = plan.Spec.Kubernetes;
        string[] names =
        [
            node.Name,
            "kubernetes",
            "kubernetes.default",
            "kubernetes.default.svc",
            $"kubernetes.default.svc.{kubernetes.ClusterDomain}",
            "localhost",
        ];
        if (kubernetes.EndpointName.Length > 0)
            names = [.. names, kubernetes.EndpointName];

        var serviceAddress = ServiceNetwork.ApiServerAddress(kubernetes.ServiceCidr);
        string[] addresses = [serviceAddress, address, elasticIp, "127.0.0.1"];
        var authority = CertificateAuthorityName.Kubernetes;
        return
        [
            new(ApiServer, authority, "kube-apiserver", "", KeyPurposes.Server, names,
                Array.FindAll(addresses, one => one.Length > 0)),
            CertificateProfile.ForClient(ApiServerKubeletClient, authority, "kube-apiserver-kubelet-client"),
            CertificateProfile.ForClient(
                ApiServerEtcdClient, CertificateAuthorityName.KubernetesEtcd, "kube-apiserver-etcd-client"),
            CertificateProfile.ForClient(
                FrontProxyClient, CertificateAuthorityName.FrontProxy, "front-proxy-client"),
            CertificateProfile.ForClient(ControllerManager, authority, "system:kube-controller-manager"),
            CertificateProfile.ForClient(Scheduler, authority, "system:kube-scheduler"),
        ];
    }

    private static CertificateProfile[] Etcd(PlannedNode node, string address)
    {
        string[] names = [node.Name, "localhost"];
        string[] addresses = [address, "127.0.0.1", "::1"];
        var kubernetesEtcd = CertificateAuthorityName.KubernetesEtcd;
        var infraEtcd = CertificateAuthorityName.InfraEtcd;
        return
        [
            new(EtcdServer, kubernetesEtcd, node.Name, "", KeyPurposes.Both, names, addresses),
            new(EtcdPeer, kubernetesEtcd, node.Name, "", KeyPurposes.Both, names, addresses),
            CertificateProfile.ForClient(EtcdHealthcheck, kubernetesEtcd, "kube-etcd-healthcheck-client"),

            new(InfraEtcdServer, infraEtcd, node.Name, "", KeyPurposes.Both, names, addresses),
            new(InfraEtcdPeer, infraEtcd, node.Name, "", KeyPurposes.Both, names, addresses),
            CertificateProfile.ForClient(InfraEtcdClient, infraEtcd, EtcdUsers.Root),
        ];
    }
}

/// <summary>Their keys are only in the secret store.</summary>
internal enum CertificateAuthorityName
{
    Kubernetes,
    KubernetesEtcd,

    /// <summary>Separate from the others, because a holder of its certificates may act as any user.</summary>
    FrontProxy,

    InfraEtcd,
}

internal sealed record CertificateProfile(
    string Id,
    CertificateAuthorityName Authority,
    string CommonName,
    string Organization,
    KeyPurposes Purposes,
    IReadOnlyList<string> DnsNames,
    IReadOnlyList<string> Addresses)
{
    public static CertificateProfile ForClient(
        string id, CertificateAuthorityName authority, string commonName, string organization = "") =>
        new(id, authority, commonName, organization, KeyPurposes.Client, [], []);
}

/// <summary>infra-etcd knows its users by the common names of their certificates.</summary>
internal static class EtcdUsers
{
    public const string Root = "root";

    public const string Flanneld = "flanneld";
}
