using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Artifacts;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Nodes.Ignition;

// Every process on a node can read its user data, so it contains no secret. Flatcar promises to support Ignition spec 3.3.0.
internal static class IgnitionConfig
{
    internal const string PinComment = "# Pinned by the cluster's spec.";

    /// <summary>Before base64. The API accepts 32,768 characters, and official tools refuse exactly that many.</summary>
    public const int MaximumBytes = 24_573;

    /// <summary>Without checksums, the first boot downloads nothing.</summary>
    public static string Render(
        ClusterPlan plan, PlannedNode node, KubernetesVersion version, string sshPublicKey, IReadOnlyDictionary<string, string>? checksums)
    {
        var withoutDocker =
            new JsonObject { ["path"] = "/etc/extensions/docker-flatcar.raw", ["target"] = "/dev/null", ["overwrite"] = true };
        var config = new JsonObject
        {
            ["ignition"] = new JsonObject { ["version"] = "3.3.0" },
            ["passwd"] = new JsonObject
            {
                ["users"] = new JsonArray(new JsonObject { ["name"] = "core", ["sshAuthorizedKeys"] = new JsonArray(sshPublicKey) }),
            },
            ["storage"] = new JsonObject { ["files"] = Files(plan, node, version, checksums), ["links"] = new JsonArray(withoutDocker) },
            ["systemd"] = new JsonObject { ["units"] = Units(plan, node, version) },
        };
        var text = config.ToJsonString(
            new JsonSerializerOptions { Encoder = System.Text.Encodings.Web.JavaScriptEncoder.UnsafeRelaxedJsonEscaping });
        var size = Encoding.UTF8.GetByteCount(text);
        return size <= MaximumBytes
            ? text
            : throw new ConfigurationException($"User data of node '{node.Name}'", "", $"It has {size} bytes, the "
                + $"cloud takes at most {MaximumBytes}. Shorten the texts that go into it (mirror address, SSH key comment).");
    }

    /// <summary>Keys and checksums have fixed lengths, so placeholders stand in for them. The first nodes get the most.</summary>
    public static void CheckSize(ClusterPlan plan)
    {
        var version = KubernetesVersion.Parse(plan.Spec.Kubernetes.Version);
        var checksums = NodeArtifacts.Urls(plan.Spec, version).ToDictionary(url => url, _ => new string('0', 128), StringComparer.Ordinal);
        foreach (var node in plan.Workers.Take(1).Prepend(plan.Masters[0]))
            Render(plan, node, version, new string('x', 160), checksums);
    }

    /// <summary>flatcar-update moves the server to the last line.</summary>
    internal static string UpdateConfig(bool isPinned) =>
        isPinned
            ? $"REBOOT_STRATEGY=off\n{PinComment}\nSERVER=disabled\n"
            : "REBOOT_STRATEGY=off\n";

    private static JsonArray Files(
        ClusterPlan plan, PlannedNode node, KubernetesVersion version, IReadOnlyDictionary<string, string>? checksums) =>
    [
        Text("/etc/hostname", ConfigText.Word(node.Name, "/etc/hostname") + "\n"),
        Text(NodePaths.UpdateConfig, UpdateConfig(plan.Spec.OperatingSystem.Pinned)),
        Text("/etc/modules-load.d/kubernetes.conf", "overlay\nbr_netfilter\n"),
        Text(SettingsFiles.BaseSysctls, SettingsFiles.BaseSysctlsText),
        Text("/etc/systemd/logind.conf.d/90-kubelet.conf", "[Login]\nInhibitDelayMaxSec=60\n"),
        .. checksums is null ? [] : NodeArtifacts.Urls(plan.Spec, version, node.Role)
            .Select(url => Remote(NodeArtifacts.Path(url), NodeArtifacts.Download(plan.Spec, url), checksums[url])),
    ];

    private static JsonArray Units(ClusterPlan plan, PlannedNode node, KubernetesVersion version) =>
    [
        new JsonObject { ["name"] = "locksmithd.service", ["mask"] = true },
        Enabled(NodeArtifacts.UnpackUnit, UnpackUnit(plan.Spec, node.Role)),
        .. EarlyPulls.Images(plan, node, version)
            .Select((image, index) => Enabled($"masterplan-pull-{index + 1}.service", EarlyPulls.Unit(image))),
    ];

    private static JsonObject Enabled(string name, string contents) =>
        new() { ["name"] = name, ["enabled"] = true, ["contents"] = contents };

    private static string UnpackUnit(ClusterSpec spec, NodeRole role)
    {
        var etcd = UnitText.Argument(NodeArtifacts.Path(NodeArtifacts.EtcdUrl(spec)));
        var plugins = ConfigText.Word(NodeArtifacts.Path(NodeArtifacts.CniPluginsUrl(spec)), NodeArtifacts.UnpackUnit);
        var members = UnitText.Arguments(NodeArtifacts.EtcdPrograms.Select(program => $"{NodeArtifacts.EtcdFolder(spec)}/{program}"));
        var unpackEtcd = $"\nExecStart=/usr/bin/tar -xzf {etcd} -C {NodePaths.Binaries} --strip-components=1 {members}";
        var cni = string.Join(' ', NodeArtifacts.CniPlugins.Select(plugin => $"./{plugin}"));
        return $"""
            [Unit]
            Description=Unpack the binaries that were downloaded as archives
            ConditionPathExists={plugins}
            ConditionPathExists=!{NodeArtifacts.Unpacked(role)}

            [Service]
            Type=oneshot
            RemainAfterExit=yes
            ExecStartPre=/usr/bin/mkdir -p {NodePaths.CniBinaries}
            ExecStart=/usr/bin/tar -xzf {plugins} -C {NodePaths.CniBinaries} {cni}{(role == NodeRole.Master ? unpackEtcd : "")}

            [Install]
            WantedBy=multi-user.target

            """;
    }

    private static JsonObject Text(string path, string text) =>
        File(path, "0644", new() { ["source"] = "data:," + Uri.EscapeDataString(text) });

    private static JsonObject Remote(string path, string url, string sha512) =>
        File(path, "0755", new() { ["source"] = url, ["verification"] = new JsonObject { ["hash"] = $"sha512-{sha512}" } });

    private static JsonObject File(string path, string mode, JsonObject contents) =>
        new() { ["path"] = path, ["mode"] = Convert.ToInt32(mode, 8), ["overwrite"] = true, ["contents"] = contents };
}
