using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;

namespace Masterplan.Activities.Nodes.WireGuard;

/// <summary>The files of WireGuard on a node. They are the same on all nodes.</summary>
internal static class TunnelFiles
{
    public const string Program = $"{NodePaths.Binaries}/masterplan-wireguard";
    public const string Unit = "masterplan-wireguard.service";
    public const string SettingsPath = "/etc/wireguard/masterplan.settings";
    public const string DropInPath = $"{NodePaths.Units}/{NodeUnits.Flanneld}.d/10-wireguard.conf";

    /// <summary>It has no ExecStop, so the rules that drop plain text outlast it.</summary>
    private static readonly NodeFile UnitFile = TextFile.Readable($"{NodePaths.Units}/{Unit}",
        $"""
        [Unit]
        Description=WireGuard beneath the pod network

        [Service]
        Type=oneshot
        RemainAfterExit=yes
        ExecStart={Program} apply
        ExecReload={Program} apply

        """);

    public static NodeFile Script { get; } = new(Program, ReadScript(), "0755");

    public static IReadOnlyList<string> Paths => [DropInPath, UnitFile.Path, Program, SettingsPath];

    public static string DeviceOf(int tunnel) => $"wg-pods{tunnel}";

    /// <summary>The drop-in is the last, so that it never names a unit that is missing.</summary>
    public static IReadOnlyList<NodeFile> Of(Mesh mesh) => [Script, mesh.Settings, UnitFile, DropIn(mesh.State)];

    public static NodeFile Settings(NetworkSpec network, TunnelState state, IEnumerable<MeshNode> nodes)
    {
        List<string> lines = [$"pods {network.PodCidr}", $"vxlan {network.VxlanPort}"];
        lines.AddRange(state.Tunnels.Select(tunnel => $"accept {tunnel} {NetworkRules.WireGuardPortOf(tunnel)}"));
        if (state.Sending != 0)
            lines.Add($"send {state.Sending}");
        if (state.IsRequired)
            lines.Add("require");

        lines.AddRange(
            from tunnel in state.Tunnels
            from node in nodes
            let key = node.KeyOf(tunnel)
            where key is not null
            select $"peer {tunnel} {key} {node.Address}");
        return TextFile.Secret(SettingsPath, string.Join('\n', lines) + "\n");
    }

    public static TunnelState StateIn(string settings)
    {
        var lines = settings.Split('\n').Select(line => line.Split(' ')).ToList();
        var accepted = NumbersOf("accept");
        return new(accepted.Min(), accepted.Max(), NumbersOf("send")[0], lines.Exists(words => words is ["require"]));

        List<int> NumbersOf(string kind) =>
        [
            .. lines
                .Where(words => words.Length > 1 && words[0] == kind)
                .Select(words => int.TryParse(words[1], CultureInfo.InvariantCulture, out var number) ? number : 0)
                .DefaultIfEmpty(0),
        ];
    }

    /// <summary>No pod starts before flanneld, so none can send a packet before the rules are in place.</summary>
    private static NodeFile DropIn(TunnelState state)
    {
        var dependency = state.IsRequired ? "Requires" : "Wants";
        return TextFile.Readable(DropInPath, $"[Unit]\n{dependency}={Unit}\nAfter={Unit}\n");
    }

    private static byte[] ReadScript()
    {
        using var reader = new StreamReader(typeof(TunnelFiles).Assembly.GetManifestResourceStream("Nodes/wireguard.sh")!);
        return Encoding.UTF8.GetBytes(reader.ReadToEnd());
    }
}
