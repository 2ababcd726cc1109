namespace Masterplan.Activities.Nodes.Files;

internal static class KubeletFiles
{
    private static readonly string Common =
        $"""
        apiVersion: kubelet.config.k8s.io/v1beta1
        kind: KubeletConfiguration
        authentication:
          anonymous:
            enabled: false
          webhook:
            enabled: true
            cacheTTL: 2m0s
          x509:
            clientCAFile: /etc/kubernetes/pki/ca.crt
        authorization:
          mode: Webhook
        cgroupDriver: systemd
        containerLogMaxFiles: 3
        containerLogMaxSize: 50Mi
        containerRuntimeEndpoint: unix:///run/containerd/containerd.sock
        eventRecordQPS: 50
        failCgroupV1: true
        kubeReserved:
          cpu: 100m
          memory: 256Mi
        podPidsLimit: 4096
        protectKernelDefaults: true
        readOnlyPort: 0
        resolvConf: /run/systemd/resolve/resolv.conf
        rotateCertificates: false
        seccompDefault: true
        serverTLSBootstrap: false
        shutdownGracePeriod: 45s
        shutdownGracePeriodCriticalPods: 30s
        staticPodPath: /etc/kubernetes/manifests
        streamingConnectionIdleTimeout: 5m0s
        systemReserved:
          cpu: 100m
          memory: 256Mi
        tlsCertFile: /etc/kubernetes/pki/kubelet.crt
        tlsCipherSuites:
        {string.Join('\n', ControlPlaneFlags.TlsSuites.Select(suite => $"- {suite}"))}
        tlsMinVersion: VersionTLS12
        tlsPrivateKeyFile: /etc/kubernetes/pki/kubelet.key
        volumePluginDir: /var/lib/kubelet/volumeplugins

        """;

    public static IEnumerable<NodeFile> Render(NodeContext context)
    {
        var cluster =
            $"""
            clusterDNS:
            - {ServiceNetwork.DnsAddress(context.Spec.Kubernetes.ServiceCidr)}
            clusterDomain: {YamlText.Scalar(context.Spec.Kubernetes.ClusterDomain)}

            """;
        // In seconds. crictl's 2 are too few for a busy node.
        yield return TextFile.Readable("/etc/crictl.yaml", "runtime-endpoint: unix:///run/containerd/containerd.sock\nimage-endpoint: "
            + "unix:///run/containerd/containerd.sock\ntimeout: 30\n");
        yield return TextFile.Secret(NodePaths.KubeletConfig, Common + cluster + Taints(context.Node));
        // Docker's format. The kubelet reads the file again after five minutes, so it is not restarted.
        var auths = context.RegistryLogins.ToDictionary(login => login.Key, login => new { auth = login.Value.Encoded() });
        yield return TextFile.Secret(NodePaths.RegistryLogins, JsonSerializer.Serialize(new { auths }));
    }

    /// <summary>The kubelet registers with its taints, so that no pod is scheduled before they exist.</summary>
    private static string Taints(PlannedNode node)
    {
        var taints = node.Pool.Taints.Select(NodeTaint.Parse).OfType<NodeTaint>();
        if (node.Role == NodeRole.Master)
            taints = taints.Prepend(new("node-role.kubernetes.io/control-plane", "", "NoSchedule"));
        var lines = taints.Select(Entry).ToList();
        return lines.Count == 0 ? "" : $"registerWithTaints:\n{string.Concat(lines)}";
    }

    private static string Entry(NodeTaint taint)
    {
        var value = taint.Value.Length > 0 ? $"  value: {YamlText.SingleQuoted(taint.Value)}\n" : "";
        return $"- key: {YamlText.Scalar(taint.Key)}\n{value}  effect: {YamlText.Scalar(taint.Effect)}\n";
    }
}
