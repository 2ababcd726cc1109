namespace Masterplan.Activities.Clusters.Specs;

/// <summary>The flags, fields, sysctls and paths on which Masterplan relies. A name that ends with * is a prefix.</summary>
internal static class OwnedSettings
{
    private static readonly string[] OfAllComponents =
    [
        "help", "h", "version", "write-config-to", "kubeconfig", "master", "secure-port", "client-ca-file", "requestheader-*",
        "authentication-kubeconfig", "authorization-kubeconfig", "leader-elect", "leader-elect-resource-*", "service-cluster-ip-range",
        "cluster-cidr",
    ];

    public static IReadOnlyList<string> ApiServer { get; } =
    [
        .. OfAllComponents, "advertise-address", "bind-address", "allow-privileged", "anonymous-auth", "authentication-config", "oidc-*",
        "authorization-mode", "authorization-config", "admission-control-config-file", "audit-log-path", "encryption-provider-config*",
        "etcd-servers*", "etcd-cafile", "etcd-certfile", "etcd-keyfile", "etcd-prefix", "storage-backend", "storage-media-type",
        "kubelet-certificate-authority", "kubelet-client-*", "kubelet-preferred-address-types", "proxy-client-*", "service-account-issuer",
        "service-account-jwks-uri", "service-account-key-file", "service-account-signing-*", "service-node-port-range",
        "shutdown-delay-duration", "shutdown-send-retry-after", "tls-cert-file", "tls-private-key-file",
    ];

    public static IReadOnlyList<string> ControllerManager { get; } =
    [
        .. OfAllComponents, "allocate-node-cidrs", "cluster-name", "cluster-signing-cert-file", "cluster-signing-key-file", "root-ca-file",
        "service-account-private-key-file", "use-service-account-credentials",
    ];

    public static IReadOnlyList<string> Scheduler => OfAllComponents;

    public static IReadOnlyList<string> KubeProxy { get; } =
        [.. OfAllComponents, "config", "bind-address", "healthz-bind-address", "hostname-override", "proxy-mode"];

    public static IReadOnlyList<string> Kubelet { get; } =
    [
        "apiVersion", "kind", "address", "port", "readOnlyPort", "enableServer", "authentication", "authorization", "cgroupDriver",
        "cgroupRoot", "cgroupsPerQOS", "clusterDNS", "clusterDomain", "containerRuntimeEndpoint", "imageServiceEndpoint", "podCIDR",
        "providerID", "registerNode", "registerWithTaints", "rotateCertificates", "runOnce", "serverTLSBootstrap", "staticPod*",
        "tlsCertFile", "tlsPrivateKeyFile",
    ];

    /// <summary>The pod network needs the first ones. With other values of the rest, the kubelet does not start.</summary>
    public static IReadOnlyList<string> Sysctls { get; } =
    [
        "net.ipv4.ip_forward", "net.ipv4.conf.all.forwarding", "net.bridge.bridge-nf-call-iptables", "vm.overcommit_memory",
        "vm.panic_on_oom", "kernel.panic", "kernel.panic_on_oops", "kernel.keys.root_maxkeys", "kernel.keys.root_maxbytes",
    ];

    public static IReadOnlyList<string> Paths { get; } =
    [
        "/etc/kubernetes/pki*", "/etc/kubernetes/manifests*", "/etc/kubernetes/authentication.yaml", "/etc/kubernetes/encryption.yaml",
        "/etc/kubernetes/audit-policy.yaml", "/etc/kubernetes/admission.yaml", "/etc/kubernetes/kubelet.conf",
        "/etc/kubernetes/kube-proxy.conf", "/etc/kubernetes/controller-manager.conf", "/etc/kubernetes/scheduler.conf",
        "/etc/infra-etcd/*", "/etc/flanneld/*", "/etc/haproxy/*", "/etc/cni/*", "/etc/containerd/config.toml", "/etc/containerd/mirrors-*",
        "/etc/crictl.yaml", "/etc/hostname", "/etc/flatcar/update.conf", "/etc/extensions/docker-flatcar.raw",
        "/etc/modules-load.d/kubernetes.conf", "/etc/sysctl.d/90-kubernetes.conf", "/etc/sysctl.d/95-masterplan.conf",
        "/etc/systemd/logind.conf.d/90-kubelet.conf", "/etc/systemd/network/90-private.network", "/etc/systemd/system/masterplan-*",
        "/etc/systemd/system/kubelet.service*", "/etc/systemd/system/containerd.service*", "/etc/systemd/system/flanneld.service*",
        "/etc/systemd/system/infra-etcd.service*", "/opt/bin/kubelet", "/opt/bin/etcd*", "/opt/bin/flanneld", "/opt/cni/*",
        "/opt/masterplan/*", "/var/lib/masterplan/*", "/var/lib/kubelet/config.*", "/var/lib/kubelet/pods/*", "/var/lib/kube-proxy/*",
        "/var/lib/containerd/*", "/var/lib/etcd*", "/var/lib/infra-etcd*", "/var/log/kubernetes/*",
    ];

    public static bool Has(this IReadOnlyList<string> owned, string name) =>
        owned.Any(entry => entry.EndsWith('*') ? name.StartsWith(entry[..^1], StringComparison.Ordinal) : name == entry);

    /// <summary>A file cannot take the place of a folder that has Masterplan's files either.</summary>
    public static bool HasPath(string path) =>
        Paths.Has(path) || Paths.Any(entry => entry.StartsWith($"{path}/", StringComparison.Ordinal));
}
