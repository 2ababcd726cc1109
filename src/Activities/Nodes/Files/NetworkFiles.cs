using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Nodes.Files;

internal static class NetworkFiles
{
    private const string Flannel =
        """
        {
          "name": "cbr0",
          "cniVersion": "1.0.0",
          "plugins": [
            { "type": "flannel", "delegate": { "hairpinMode": true, "isDefaultGateway": true } },
            { "type": "portmap", "capabilities": { "portMappings": true } }
          ]
        }

        """;

    public static IEnumerable<NodeFile> Render(NodeContext context) =>
    [
        .. context.Spec.Network.IsFlannel() ? [TextFile.ForRoot(context.Spec, NodePaths.CniConfig, Flannel)] : Array.Empty<NodeFile>(),
        TextFile.Readable(NodePaths.ContainerdConfig,
            $"""
            version = 3{(context.Spec.ProtectsDaemons() ? "\noom_score = -999" : "")}

            [plugins.'io.containerd.cri.v1.images'.pinned_images]
            sandbox = {TomlText.Literal(context.Spec.Images.Pause)}

            [plugins.'io.containerd.cri.v1.runtime'.containerd.runtimes.runc]
            runtime_type = 'io.containerd.runc.v2'

            [plugins.'io.containerd.cri.v1.runtime'.containerd.runtimes.runc.options]
            SystemdCgroup = true

            """ + (MirrorFolder(context.Spec.Artifacts) is { } folder
                ? $"\n[plugins.'io.containerd.cri.v1.images'.registry]\nconfig_path = {TomlText.Literal(folder)}\n" : "")),
        .. context.Spec.Artifacts.Registries.Select(mirror => TextFile.Secret(
            $"{MirrorFolder(context.Spec.Artifacts)}/{ConfigText.FolderName(mirror.Key)}/hosts.toml",
            Mirror(mirror.Key, new(mirror.Value), context.RegistryLogins))),
    ];

    /// <summary>Sets nftables mode, because the default is still iptables.</summary>
    public static IEnumerable<NodeFile> RenderKubeProxy(NodeContext context)
    {
        var configuration =
            $"""
            apiVersion: kubeproxy.config.k8s.io/v1alpha1
            kind: KubeProxyConfiguration
            bindAddress: 0.0.0.0
            clientConnection:
              kubeconfig: {NodePaths.Kubeconfig("kube-proxy")}
            clusterCIDR: {YamlText.Scalar(context.Spec.Network.PodCidr)}
            healthzBindAddress: 127.0.0.1:10256
            hostnameOverride: {YamlText.Scalar(context.Node.Name)}
            metricsBindAddress: 127.0.0.1:10249
            mode: nftables
            nodePortAddresses:
            - primary

            """;
        var own = SettingsFiles.KubeProxyFields(context.Settings.KubeProxy);
        yield return TextFile.Readable(NodePaths.KubeProxyConfig, SettingsFiles.Merge(configuration, own));
    }

    /// <summary>Named after its content, so that removed mirrors are no longer read.</summary>
    private static string? MirrorFolder(ArtifactsSpec artifacts) => artifacts.Registries.Count == 0
        ? null
        : NodePaths.MirrorsPrefix
            + Convert.ToHexStringLower(SHA256.HashData(JsonSerializer.SerializeToUtf8Bytes(artifacts.Registries)))[..8];

    /// <summary>A mirror with a path has the API there, not below /v2. containerd reads the file for each image.</summary>
    private static string Mirror(string registry, Uri mirror, IReadOnlyDictionary<string, RegistryLogin> logins)
    {
        var server = registry == "docker.io" ? "https://registry-1.docker.io" : $"https://{registry}";
        var host = TomlText.Basic(mirror.ToString().TrimEnd('/'));
        var text = new StringBuilder();
        if (registry != ArtifactsSpec.OtherRegistries)
            text.Append($"server = {TomlText.Basic(server)}\n\n");
        text.Append($"""
            [host.{host}]
            capabilities = ["pull", "resolve"]
            override_path = {(mirror.AbsolutePath == "/" ? "false" : "true")}

            """);
        if (logins.TryGetValue(mirror.Authority, out var login))
            text.Append($"\n[host.{host}.header]\nAuthorization = {TomlText.Basic(login.Basic())}\n");
        return text.ToString();
    }

    /// <summary>Flatcar's own settings, which the public interface keeps, would take routes and DNS from private networks.</summary>
    public static NodeFile PrivateInterfaces(string publicInterface) => TextFile.Readable(NodePaths.PrivateInterfaces,
        $"""
        [Match]
        Type=ether
        Kind=!*
        Name=!{ConfigText.Word(publicInterface, NodePaths.PrivateInterfaces)}

        [Link]
        RequiredForOnline=no

        [Network]
        DHCP=ipv4
        IPv6AcceptRA=no

        [DHCPv4]
        UseRoutes=no
        UseGateway=no
        UseDNS=no
        UseDomains=no
        UseNTP=no

        """);

    public static string FlannelNetwork(NetworkSpec network) =>
        JsonSerializer.Serialize(new
        {
            Network = network.PodCidr,
            SubnetLen = 24,
            EnableNFTables = false,
            Backend = new { Type = "vxlan", Port = network.VxlanPort },
        });
}
