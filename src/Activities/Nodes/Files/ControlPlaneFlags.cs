using Masterplan.Activities.Clusters.Specs;

namespace Masterplan.Activities.Nodes.Files;

internal static class ControlPlaneFlags
{
    /// <summary>For TLS 1.2: forward secrecy and authenticated encryption. TLS 1.3 has nothing else.</summary>
    public static readonly string[] TlsSuites =
    [
        "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
        "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
        "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256",
        "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
        "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384",
        "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256",
    ];

    public static IReadOnlyList<string> ApiServer(NodeContext context) =>
    [
        $"--advertise-address={context.Address}",
        $"--secure-port={context.Spec.Kubernetes.ApiPort}",
        "--allow-privileged=true",
        "--authorization-mode=Node,RBAC",
        $"--authentication-config={ControlPlaneFiles.Authentication}",
        $"--client-ca-file={ClientAuthorities(context)}",
        "--enable-admission-plugins=NodeRestriction,DenyServiceExternalIPs",
        $"--admission-control-config-file={ControlPlaneFiles.Admission}",
        $"--audit-policy-file={ControlPlaneFiles.AuditPolicy}",
        "--audit-log-path=/var/log/kubernetes/audit/audit.log",
        "--audit-log-maxage=30",
        "--audit-log-maxbackup=10",
        "--audit-log-maxsize=100",
        $"--encryption-provider-config={ControlPlaneFiles.Encryption}",
        "--encryption-provider-config-automatic-reload=true",
        $"--etcd-servers={context.EtcdEndpoints(EtcdCluster.Kubernetes.ClientPort)}",
        $"--etcd-cafile={NodePaths.EtcdPki}/ca.crt",
        $"--etcd-certfile={NodePaths.KubernetesPki}/apiserver-etcd-client.crt",
        $"--etcd-keyfile={NodePaths.KubernetesPki}/apiserver-etcd-client.key",
        $"--kubelet-certificate-authority={NodePaths.KubernetesPki}/ca.crt",
        $"--kubelet-client-certificate={NodePaths.KubernetesPki}/apiserver-kubelet-client.crt",
        $"--kubelet-client-key={NodePaths.KubernetesPki}/apiserver-kubelet-client.key",
        "--kubelet-preferred-address-types=InternalIP,ExternalIP,Hostname",
        "--profiling=false",
        $"--proxy-client-cert-file={NodePaths.KubernetesPki}/front-proxy-client.crt",
        $"--proxy-client-key-file={NodePaths.KubernetesPki}/front-proxy-client.key",
        .. Aggregation,
        .. TokenIssuers.Of(context.Spec).Select(issuer => $"--service-account-issuer={issuer}"),
        .. TokenKeys(context),
        $"--service-account-key-file={NodePaths.KubernetesPki}/sa.pub",
        $"--service-account-signing-key-file={NodePaths.KubernetesPki}/sa.key",
        "--service-account-extend-token-expiration=false",
        $"--service-cluster-ip-range={context.Spec.Kubernetes.ServiceCidr}",
        .. Serving,
        // Load balancers notice the shutdown before requests fail: the elastic IP needs two checks, 5 s apart.
        $"--shutdown-delay-duration={(context.Spec.OutlastsHealthChecks() ? 12 : 5)}s",
        // The shutdown takes seconds instead of thirty.
        "--shutdown-send-retry-after=true",
    ];

    private static string ClientAuthorities(NodeContext context) =>
        context.SigningAuthority is null ? $"{NodePaths.KubernetesPki}/ca.crt" : PkiFiles.ClientAuthorities;

    /// <summary>Without the flag, each API server announces its own address.</summary>
    private static string[] TokenKeys(NodeContext context)
    {
        var kubernetes = context.Spec.Kubernetes;
        var host = kubernetes.EndpointName.Length > 0 ? kubernetes.EndpointName : context.ElasticIp;
        if (!context.Spec.AnnouncesKeysAtEndpoint() || host.Length == 0)
            return [];
        return [$"--service-account-jwks-uri=https://{host}:{kubernetes.ApiPort}/openid/v1/jwks"];
    }

    private static readonly string[] Serving =
    [
        $"--tls-cert-file={NodePaths.KubernetesPki}/apiserver.crt",
        $"--tls-private-key-file={NodePaths.KubernetesPki}/apiserver.key",
        "--tls-min-version=VersionTLS12",
        $"--tls-cipher-suites={string.Join(',', TlsSuites)}",
    ];

    private static readonly string[] Aggregation =
    [
        "--requestheader-allowed-names=front-proxy-client",
        $"--requestheader-client-ca-file={NodePaths.KubernetesPki}/front-proxy-ca.crt",
        "--requestheader-extra-headers-prefix=X-Remote-Extra-",
        "--requestheader-group-headers=X-Remote-Group",
        "--requestheader-username-headers=X-Remote-User",
    ];

    /// <summary>flannel or Cilium assigns the pod networks.</summary>
    public static IReadOnlyList<string> ControllerManager(NodeContext context) =>
    [
        "--allocate-node-cidrs=false",
        $"--authentication-kubeconfig={NodePaths.Kubeconfig("controller-manager")}",
        $"--authorization-kubeconfig={NodePaths.Kubeconfig("controller-manager")}",
        "--bind-address=127.0.0.1",
        $"--client-ca-file={NodePaths.KubernetesPki}/ca.crt",
        $"--cluster-cidr={context.Spec.Network.PodCidr}",
        $"--cluster-name={context.Plan.Name}",
        .. context.SigningAuthority is null ? [] : Signing,
        "--controllers=*",
        $"--kubeconfig={NodePaths.Kubeconfig("controller-manager")}",
        "--leader-elect=true",
        "--profiling=false",
        $"--requestheader-client-ca-file={NodePaths.KubernetesPki}/front-proxy-ca.crt",
        $"--root-ca-file={NodePaths.KubernetesPki}/ca.crt",
        $"--service-account-private-key-file={NodePaths.KubernetesPki}/sa.key",
        $"--service-cluster-ip-range={context.Spec.Kubernetes.ServiceCidr}",
        "--terminated-pod-gc-threshold=1000",
        "--use-service-account-credentials=true",
    ];

    private static readonly string[] Signing =
    [
        $"--cluster-signing-cert-file={PkiFiles.Signer}.crt",
        $"--cluster-signing-key-file={PkiFiles.Signer}.key",
    ];

    public static IReadOnlyList<string> Scheduler() =>
    [
        $"--authentication-kubeconfig={NodePaths.Kubeconfig("scheduler")}",
        $"--authorization-kubeconfig={NodePaths.Kubeconfig("scheduler")}",
        "--bind-address=127.0.0.1",
        $"--kubeconfig={NodePaths.Kubeconfig("scheduler")}",
        "--leader-elect=true",
        "--profiling=false",
    ];
}
