using System.Globalization;
using System.IO.Compression;

namespace Masterplan.Lab.Linux;

/// <summary>Whether this machine can run a lab.</summary>
public static class LabHost
{
    private const string Watchers = "/proc/sys/fs/inotify/max_user_instances";
    private const int LeastWatchers = 1024;
    private static readonly string[] Programs = ["mmdebstrap", "systemd-nspawn", "ip", "losetup", "nsenter", "kubectl", "curl", "ssh"];

    /// <summary>For the nodes' disks, volumes and cables, flannel's vxlan, and kube-proxy's rules.</summary>
    private static readonly string[] KernelFeatures =
    [
        "OVERLAY_FS", "BLK_DEV_LOOP", "EXT4_FS", "MEMCG", "NET_NS", "PID_NS", "BRIDGE", "BRIDGE_NETFILTER", "VETH", "VXLAN",
        "NF_TABLES", "NF_CONNTRACK", "NFT_CT", "NFT_FIB_INET", "NFT_MASQ", "NFT_NAT", "NFT_NUMGEN",
    ];

    /// <summary>Why it cannot; null when it can.</summary>
    public static string? WhyNot { get; } = Reason();

    public static bool CanRun => WhyNot is null;

    /// <summary>
    /// Nodes cannot load kernel modules, and share one limit of inotify instances. Six idle nodes use 125 of the usual 128.
    /// </summary>
    internal static async Task PrepareAsync()
    {
        if (!Directory.Exists("/proc/sys/net/bridge"))
            await Tool.RunAsync("modprobe", "br_netfilter");
        if (!File.Exists("/dev/loop-control"))
            await Tool.RunAsync("modprobe", "loop");
        if (int.Parse(await File.ReadAllTextAsync(Watchers), CultureInfo.InvariantCulture) < LeastWatchers)
            await File.WriteAllTextAsync(Watchers, $"{LeastWatchers}");
    }

    private static string? Reason()
    {
        if (!OperatingSystem.IsLinux() || !Environment.IsPrivilegedProcess)
            return "The lab makes real Linux nodes, which needs Linux and root.";
        var missing = Programs.Where(program => Tool.Find(program) is null).ToList();
        if (!File.Exists(IgnitionStages.Program))
            missing.Add("ignition");
        if (missing.Count > 0)
            return $"The lab needs {string.Join(", ", missing)}; `./lab bootstrap` or `./test --system` installs them.";
        var lacking = KernelFeatures.Except(KernelOptions() ?? KernelFeatures).ToList();
        return lacking.Count == 0 ? null : $"The lab needs a Linux kernel with CONFIG_{string.Join(", CONFIG_", lacking)}.";
    }

    /// <summary>What the kernel was built with, also as modules; null if the machine does not report it.</summary>
    private static IEnumerable<string>? KernelOptions()
    {
        var release = File.ReadAllText("/proc/sys/kernel/osrelease").Trim();
        var path = new[] { "/proc/config.gz", $"/boot/config-{release}", $"/lib/modules/{release}/config" }.FirstOrDefault(File.Exists);
        if (path is null)
            return null;
        using var file = File.OpenRead(path);
        using var reader = new StreamReader(
            path.EndsWith(".gz", StringComparison.Ordinal) ? new GZipStream(file, CompressionMode.Decompress) : file);
        return [.. reader.ReadToEnd().Split('\n').Where(line => line is [.., '=', 'y' or 'm']).Select(line => line["CONFIG_".Length..^2])];
    }
}
