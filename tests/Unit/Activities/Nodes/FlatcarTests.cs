using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Masterplan.Tests.Support;

namespace Masterplan.Activities.Tests.Nodes;

/// <summary>Nodes use only folders that Flatcar has or Masterplan creates. The golden files show what is rendered.</summary>
public sealed partial class FlatcarTests
{
    /// <summary>From flatcar/baselayout (Makefile, tmpfiles.d/baselayout.conf), the kernel's package, and systemd's mounts.</summary>
    private static readonly string[] Folders = ["/dev", "/lib/modules", "/opt/bin", "/proc", "/sys/fs/bpf", "/sys/fs/cgroup"];

    private static readonly string Golden = Repository.PathOf("tests", "Unit", "Activities", "Golden");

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

    internal static IEnumerable<string> Units()
    {
        var ofFirstBoot = Texts($"{Golden}/ignition", "*.json").SelectMany(text => JsonNode.Parse(text)!["systemd"]!["units"]!.AsArray());
        var uploaded = Directory.GetDirectories($"{Golden}/nodes").SelectMany(node => Texts($"{node}/etc/systemd", "*"));
        return uploaded.Concat(ofFirstBoot.Select(unit => (string?)unit!["contents"] ?? ""));
    }

    private static IEnumerable<string> Texts(string folder, string pattern) =>
        Directory.EnumerateFiles(folder, pattern, SearchOption.AllDirectories).Select(File.ReadAllText);

    private static IEnumerable<string> Found(Regex regex, string text) =>
        regex.Matches(text).SelectMany(match => match.Groups["it"].Captures).Select(capture => capture.Value);

    [GeneratedRegex(@"/tar .* -C (?<it>\S+)")]
    private static partial Regex UnpackedInto();

    [GeneratedRegex(@"/mkdir( (?<it>\S+))+")]
    private static partial Regex Created();

    /// <summary>The kubelet creates only those of the types DirectoryOrCreate and FileOrCreate.</summary>
    [GeneratedRegex("""hostPath"?:[\s{]*"?path"?: "?(?<it>(?>[^"\s]+))(?!"?,?\s*"?type"?: "?\w+OrCreate)""")]
    private static partial Regex ExistingHostPath();
}
