using Masterplan.Activities.Certificates.Keys;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Connections;

namespace Masterplan.Activities.Nodes.Files;

internal static class PkiFiles
{
    /// <summary>Without .crt and .key.</summary>
    public const string Signer = $"{NodePaths.KubernetesPki}/signer-ca";

    /// <summary>The kubelet's serving certificate, without .crt and .key.</summary>
    public const string Kubelet = $"{NodePaths.KubernetesPki}/kubelet";

    /// <summary>Only API servers trust the signer. Kubelets, etcd and Masterplan's server do not.</summary>
    public const string ClientAuthorities = $"{NodePaths.KubernetesPki}/client-ca.crt";

    public static IEnumerable<NodeFile> Render(NodeContext context)
    {
        IEnumerable<NodeFile> files =
        [
            Authority(context, CertificateAuthorityName.Kubernetes, $"{NodePaths.KubernetesPki}/ca.crt"),
            .. context.Spec.Network.IsFlannel() ? Flanneld(context) : [],
            .. Leaf(context, CertificateProfiles.KubeletServer, Kubelet),
        ];
        return context.IsMaster ? files.Concat(Master(context)) : files;
    }

    public static IEnumerable<NodeFile> RenderKubeconfigs(NodeContext context)
    {
        IEnumerable<NodeFile> files =
        [
            KubeconfigOf(context, "kubelet", CertificateProfiles.KubeletClient),
            KubeconfigOf(context, "kube-proxy", CertificateProfiles.KubeProxy),
        ];
        return context.IsMaster
            ? [.. files, KubeconfigOf(context, "controller-manager", CertificateProfiles.ControllerManager),
                KubeconfigOf(context, "scheduler", CertificateProfiles.Scheduler)]
            : files;
    }

    private static NodeFile KubeconfigOf(NodeContext context, string component, string profile) =>
        TextFile.Secret(
            NodePaths.Kubeconfig(component),
            Kubeconfig.Render(
                context.Plan.Name,
                context.LocalApiServer,
                context.Authorities[CertificateAuthorityName.Kubernetes],
                component,
                Issued(context, profile)));

    private static IEnumerable<NodeFile> Flanneld(NodeContext context) =>
    [
        Authority(context, CertificateAuthorityName.InfraEtcd, $"{NodePaths.FlanneldPki}/ca.crt"),
        .. Leaf(context, CertificateProfiles.Flanneld, $"{NodePaths.FlanneldPki}/client"),
    ];

    private static IEnumerable<NodeFile> Master(NodeContext context) =>
    [
        Authority(context, CertificateAuthorityName.FrontProxy, $"{NodePaths.KubernetesPki}/front-proxy-ca.crt"),
        Authority(context, CertificateAuthorityName.KubernetesEtcd, $"{NodePaths.EtcdPki}/ca.crt"),
        Authority(context, CertificateAuthorityName.InfraEtcd, $"{NodePaths.InfraEtcdPki}/ca.crt"),
        .. Leaf(context, CertificateProfiles.ApiServer, $"{NodePaths.KubernetesPki}/apiserver"),
        .. Leaf(context, CertificateProfiles.ApiServerKubeletClient, $"{NodePaths.KubernetesPki}/apiserver-kubelet-client"),
        .. Leaf(context, CertificateProfiles.ApiServerEtcdClient, $"{NodePaths.KubernetesPki}/apiserver-etcd-client"),
        .. Leaf(context, CertificateProfiles.FrontProxyClient, $"{NodePaths.KubernetesPki}/front-proxy-client"),
        .. Leaf(context, CertificateProfiles.EtcdServer, $"{NodePaths.EtcdPki}/server"),
        .. Leaf(context, CertificateProfiles.EtcdPeer, $"{NodePaths.EtcdPki}/peer"),
        .. Leaf(context, CertificateProfiles.EtcdHealthcheck, $"{NodePaths.EtcdPki}/healthcheck-client"),
        .. Leaf(context, CertificateProfiles.InfraEtcdServer, $"{NodePaths.InfraEtcdPki}/server"),
        .. Leaf(context, CertificateProfiles.InfraEtcdPeer, $"{NodePaths.InfraEtcdPki}/peer"),
        .. Leaf(context, CertificateProfiles.InfraEtcdClient, $"{NodePaths.InfraEtcdPki}/healthcheck-client"),
        TextFile.Readable($"{NodePaths.KubernetesPki}/sa.pub",
            context.Rotation?.Bundle(keys => keys.ServiceAccount.PublicKey) ?? context.ServiceAccountKeys!.PublicKey),
        TextFile.Secret($"{NodePaths.KubernetesPki}/sa.key", context.ServiceAccountKeys!.PrivateKey),
        .. context.SigningAuthority is { } signer ? Signing(context, signer) : [],
    ];

    private static IEnumerable<NodeFile> Signing(NodeContext context, IssuedCertificate signer) =>
    [
        TextFile.Readable($"{Signer}.crt", signer.Certificate),
        TextFile.Secret($"{Signer}.key", signer.PrivateKey),
        TextFile.Readable(ClientAuthorities, context.Authorities[CertificateAuthorityName.Kubernetes]
            + (context.Rotation?.Bundle(keys => keys.Signer?.Certificate) ?? signer.Certificate)),
    ];

    private static NodeFile Authority(NodeContext context, CertificateAuthorityName name, string path) =>
        TextFile.Readable(path, context.Authorities[name]);

    private static NodeFile[] Leaf(NodeContext context, string profile, string path) =>
    [
        TextFile.Readable($"{path}.crt", Issued(context, profile).Certificate),
        TextFile.Secret($"{path}.key", Issued(context, profile).PrivateKey),
    ];

    /// <summary>Masterplan's state lacks the certificates of an adopted node until its next bootstrap.</summary>
    private static IssuedCertificate Issued(NodeContext context, string profile) =>
        context.Certificates.GetValueOrDefault(profile) ?? throw new NodeException(
            $"Masterplan's state lacks the certificate '{profile}' of '{context.Node.Name}'. "
                + $"`masterplan bootstrap {context.Plan.Name}` issues it.",
            isTransient: false);
}

internal static class TextFile
{
    public static NodeFile Readable(string path, string text) => new(path, Encoding.UTF8.GetBytes(text));

    public static NodeFile Secret(string path, string text) => new(path, Encoding.UTF8.GetBytes(text), "0600");

    /// <summary>It holds no secret, but the CIS benchmark asks that only root reads it.</summary>
    public static NodeFile ForRoot(ClusterSpec spec, string path, string text) =>
        spec.FollowsCis() ? Secret(path, text) : Readable(path, text);
}
