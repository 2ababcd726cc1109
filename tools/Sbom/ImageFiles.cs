using System.Diagnostics;
using System.Text.Json.Nodes;

namespace Masterplan.Sbom;

/// <summary>The components that the image has beside the program.</summary>
internal sealed class ImageFiles(string root)
{
    public async Task<Component> DescribeAsync(string version) =>
        new("container", "masterplan", version) { Components = [await KubectlAsync(), .. Packages()] };

    private async Task<Component> KubectlAsync()
    {
        var file = Path.Combine(root, "usr/bin/kubectl");
        var start = new ProcessStartInfo(file, ["version", "--client", "--output=json"]) { RedirectStandardOutput = true };
        using var kubectl = Process.Start(start)!;
        var printed = JsonNode.Parse(await kubectl.StandardOutput.ReadToEndAsync())!;
        var version = (string)printed["clientVersion"]!["gitVersion"]!;

        return new("application", "kubectl", version, $"pkg:golang/k8s.io/kubernetes@{version}") { Hashes = [Hash.Of(file)] };
    }

    private IEnumerable<Component> Packages()
    {
        var system = Path.Combine(root, "etc/os-release");
        var (vendor, release) = (Field(system, "ID="), Field(system, "VERSION_ID="));
        foreach (var file in Directory.GetFiles(Path.Combine(root, "var/lib/dpkg/status.d")).Order(StringComparer.Ordinal))
        {
            var (name, version) = (Field(file, "Package: "), Field(file, "Version: "));
            var purl = $"pkg:deb/{vendor}/{Uri.EscapeDataString(name)}@{Uri.EscapeDataString(version)}?distro={vendor}-{release}";
            yield return new("library", name, version, purl);
        }
    }

    private static string Field(string file, string prefix) =>
        File.ReadLines(file).First(line => line.StartsWith(prefix, StringComparison.Ordinal))[prefix.Length..].Trim('"');
}
