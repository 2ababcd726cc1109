using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Nodes.Files;

internal static class KubeletFiles
{
    private const string Reserved = "RESERVED";

    /// <summary>The kubelet takes only strings in these mappings, also for a number of cores.</summary>
    private static readonly string[] MapsOfStrings =
        ["kubeReserved", "systemReserved", "evictionHard", "evictionSoft", "evictionMinimumReclaim", "cpuManagerPolicyOptions"];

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
          memory: {Reserved}Mi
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

    public static string Configuration(ClusterSpec spec, PlannedNode node, NodeSettings settings, string? instanceType = null)
    {
        var cluster =
            $"""
            clusterDNS:
            - {ServiceNetwork.DnsAddress(spec.Kubernetes.ServiceCidr)}
            clusterDomain: {YamlText.Scalar(spec.Kubernetes.ClusterDomain)}

            """;
        var reserved = node.Pool.ReserveBySize
            ? ReservedMemory.KubeletMib(instanceType ?? node.Pool.FullInstanceType())
            : ReservedMemory.BaseMib;
        var common = Common.Replace(Reserved, $"{reserved}", StringComparison.Ordinal);
        if (spec.FollowsCis())
            common = InWordsOfCis(common);

        return SettingsFiles.Merge(common + cluster + Taints(node), OwnFields(settings));
    }

    /// <summary>It means the same to the kubelet: false is the default, and both names of a cipher are aliases.</summary>
    private static string InWordsOfCis(string configuration) => configuration
        .Replace("rotateCertificates: false\n", "", StringComparison.Ordinal)
        .Replace("POLY1305_SHA256", "POLY1305", StringComparison.Ordinal);

    public static IEnumerable<NodeFile> Render(NodeContext context)
    {
        // In seconds. crictl's 2 are too few for a busy node.
        yield return TextFile.Readable("/etc/crictl.yaml", "runtime-endpoint: unix:///run/containerd/containerd.sock\nimage-endpoint: "
            + "unix:///run/containerd/containerd.sock\ntimeout: 30\n");
        yield return TextFile.Secret(NodePaths.KubeletConfig,
            Configuration(context.Spec, context.Node, context.Settings, context.InstanceType));
        // Docker's format. The kubelet reads the file again after five minutes, so it is not restarted.
        var auths = context.RegistryLogins.ToDictionary(login => login.Key, login => new { auth = login.Value.Encoded() });
        yield return TextFile.Secret(NodePaths.RegistryLogins, JsonSerializer.Serialize(new { auths }));
    }

    private static JsonObject OwnFields(NodeSettings settings)
    {
        var fields = settings.Kubelet.ToJson();
        foreach (var map in MapsOfStrings.Select(name => fields[name]).OfType<JsonObject>())
        {
            foreach (var (name, value) in map.Where(entry => entry.Value is JsonValue).ToList())
                map[name] = $"{value}";
        }

        // Otherwise, one threshold would switch all others off.
        if (fields["evictionHard"] is not null)
            fields.TryAdd("mergeDefaultEvictionSettings", true);
        return fields;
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
