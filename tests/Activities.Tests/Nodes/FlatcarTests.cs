using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Masterplan.Activities.Tests.Nodes;

/// <summary>Nodes use only what Flatcar has or Masterplan brings. The golden files show what is rendered.</summary>
public sealed partial class FlatcarTests
{
    /// <summary>
    /// Before you add a program, find its package in flatcar/scripts, coreos-base/coreos/coreos-0.0.1.ebuild.
    /// /bin, /sbin and /usr/sbin are links to /usr/bin (flatcar/baselayout, Makefile).
    /// </summary>
    private static readonly string[] Programs =
    [
        "sh", "bash", // app-shells/bash
        "crictl", // app-containers/cri-tools
        "flatcar-update", // coreos-base/coreos-init
        "update_engine_client", // coreos-base/update_engine
        "curl", // net-misc/curl
        "find", // sys-apps/findutils
        "awk", // app-alternatives/awk
        "findmnt", "nsenter", "unshare", // sys-apps/util-linux
        "ip", "ss", // sys-apps/iproute2
        "iptables", // net-firewall/iptables
        "nft", // net-firewall/nftables
        "ctr", // app-containers/containerd
        "modprobe", // sys-apps/kmod
        "sysctl", // sys-process/procps
        "tar", // app-arch/tar
        "busctl", "journalctl", "networkctl", "systemctl", "systemd-run", // sys-apps/systemd
        "cat", "cp", "df", "ls", "mkdir", "mv", "rm", "tail", "test", "touch", "true", // sys-apps/coreutils
    ];

    /// <summary>From flatcar/baselayout (Makefile, tmpfiles.d/baselayout.conf), the kernel's package, and systemd's mounts.</summary>
    private static readonly string[] Folders = ["/dev", "/lib/modules", "/opt/bin", "/proc", "/sys/fs/bpf", "/sys/fs/cgroup"];

    private static readonly string Golden = Repository.PathOf("tests", "Activities.Tests", "Golden");

    [Fact]
    public void Units_run_programs_of_flatcar_or_downloaded_ones()
    {
        var programs = Units().SelectMany(unit => Found(UnitProgram(), unit)).ToList();
        programs.ShouldContain("/usr/bin/tar");
        programs.ShouldContain("/opt/bin/kubelet");
        programs.Where(program => !program.StartsWith("/opt/bin/", StringComparison.Ordinal))
            .Select(program => SystemFolder().Replace(program, "")).Except(Programs).ShouldBeEmpty();
    }

    /// <summary>The scripts of the SSH connection run in the lab's tests, on a disk without other programs.</summary>
    [Fact]
    public void Steps_run_programs_of_flatcar()
    {
        var programs = Texts(Repository.PathOf("src", "Activities"), "*.cs").SelectMany(source => Found(CommandProgram(), source)).ToList();
        ((string[])["busctl", "crictl", "findmnt", "rm", "systemctl"]).ShouldBeSubsetOf(programs);
        programs.Select(program => SystemFolder().Replace(program, "")).Except(Programs).ShouldBeEmpty();
    }

    [Fact]
    public void Archives_are_unpacked_into_folders_of_flatcar_or_of_their_unit()
    {
        Units().SelectMany(unit => Found(UnpackedInto(), unit)).ShouldContain("/opt/cni/bin");
        foreach (var unit in Units())
            Found(UnpackedInto(), unit).Except(Folders).Except(Found(Created(), unit)).ShouldBeEmpty();
    }

    [Theory]
    [InlineData("master")]
    [InlineData("worker")]
    public void Pods_mount_what_flatcar_has_or_masterplan_writes(string role)
    {
        var written = File.ReadAllLines($"{Golden}/nodes/{role}/contents.txt").Select(line => $"{line.Split(' ')[^1]}/").ToList();
        var mounted = Texts($"{Golden}/nodes/{role}", "*.yaml").Concat(Texts($"{Golden}/add-ons", "*.json"))
            .SelectMany(manifest => Found(ExistingHostPath(), manifest)).ToList();
        ((string[])["/lib/modules", "/sys/fs/bpf", "/var/lib/kube-proxy/config.yaml"]).ShouldBeSubsetOf(mounted);
        mounted.Except(Folders).Where(path => !written.Exists(file => file.StartsWith($"{path}/", StringComparison.Ordinal))).ShouldBeEmpty();
    }

    private static IEnumerable<string> Units()
    {
        var ofFirstBoot = Texts($"{Golden}/ignition", "*.json").SelectMany(text => JsonNode.Parse(text)!["systemd"]!["units"]!.AsArray());
        var uploaded = Directory.GetDirectories($"{Golden}/nodes").SelectMany(node => Texts($"{node}/etc/systemd", "*"));
        return uploaded.Concat(ofFirstBoot.Select(unit => (string?)unit!["contents"] ?? ""));
    }

    private static IEnumerable<string> Texts(string folder, string pattern) =>
        Directory.EnumerateFiles(folder, pattern, SearchOption.AllDirectories).Select(File.ReadAllText);

    private static IEnumerable<string> Found(Regex regex, string text) =>
        regex.Matches(text).SelectMany(match => match.Groups["it"].Captures).Select(capture => capture.Value);

    [GeneratedRegex(@"^Exec\w+=[-+!@:]*(?<it>\S+)", RegexOptions.Multiline)]
    private static partial Regex UnitProgram();

    [GeneratedRegex("""(\.RunAsync\(\s*new\(|NodeCommand\(|NodeCommand \w+ =\s*new\(|\.MustRunAsync\(\s*[\w.]*[cC]ancellationToken,)\s*\[?"(?<it>[^"]+)""")]
    private static partial Regex CommandProgram();

    [GeneratedRegex("^(/usr)?/s?bin/")]
    private static partial Regex SystemFolder();

    [GeneratedRegex(@"/tar .* -C (?<it>\S+)")]
    private static partial Regex UnpackedInto();

    [GeneratedRegex(@"/mkdir( (?<it>\S+))+")]
    private static partial Regex Created();

    /// <summary>The kubelet creates only those of the types DirectoryOrCreate and FileOrCreate.</summary>
    [GeneratedRegex("""hostPath"?:[\s{]*"?path"?: "?(?<it>(?>[^"\s]+))(?!"?,?\s*"?type"?: "?\w+OrCreate)""")]
    private static partial Regex ExistingHostPath();
}
