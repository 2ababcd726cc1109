using System.Diagnostics;
using System.Text.Json.Nodes;

namespace Masterplan.Sbom;

/// <summary>The components that the image has beside the program.</summary>
internal sealed class ImageFiles(string root)
{
    private const string InImage = "In the image";

    public async Task<IEnumerable<Component>> DescribeAsync()
    {
        var release = Path.Combine(root, "etc/os-release");
        var system = new Component("operating-system", Field(release, "ID=")!, Field(release, "VERSION_ID=")!) { Description = InImage };
        var packages = Directory.GetFiles(Path.Combine(root, "var/lib/dpkg/status.d")).Order(StringComparer.Ordinal);

        return [system, .. packages.Select(file => Package(file, system)), .. await KubectlAsync()];
    }

    /// <summary>Advisories name the Go module of a program, and call Go's own library "stdlib".</summary>
    private async Task<IEnumerable<Component>> KubectlAsync()
    {
        var file = Path.Combine(root, "usr/bin/kubectl");
        var kubectl = await Process.RunAndCaptureTextAsync(file, ["version", "--client", "--output=json"]);
        var client = JsonNode.Parse(kubectl.StandardOutput)!["clientVersion"]!;
        var version = (string)client["gitVersion"]!;
        var go = "v" + ((string)client["goVersion"]!).Split(' ')[0]["go".Length..];

        return
        [
            new("application", "k8s.io/kubernetes", version, $"pkg:golang/k8s.io/kubernetes@{version}")
            {
                Description = "The image's kubectl",
                Hashes = [Hash.Of(file)],
            },
            new("library", "stdlib", go, $"pkg:golang/stdlib@{go}") { Description = "In the image's kubectl" },
        ];
    }

    /// <summary>Debian's advisories name source packages. Source is "NAME (VERSION)", and omits what the package shares with it.</summary>
    private static Component Package(string file, Component system)
    {
        var (name, version) = (Field(file, "Package: ")!, Field(file, "Version: ")!);
        var source = (Field(file, "Source: ") ?? name).Split([' ', '(', ')'], StringSplitOptions.RemoveEmptyEntries);
        var sourceVersion = source.ElementAtOrDefault(1) ?? version;
        var purl = $"pkg:deb/{system.Name}/{Uri.EscapeDataString(name)}@{Uri.EscapeDataString(version)}";

        return new("library", name, version, $"{purl}?distro={system.Name}-{system.Version}")
        {
            Description = InImage,
            Properties = [new("aquasecurity:trivy:SrcName", source[0]), new("aquasecurity:trivy:SrcVersion", sourceVersion)],
        };
    }

    private static string? Field(string file, string prefix) =>
        File.ReadLines(file).FirstOrDefault(line => line.StartsWith(prefix, StringComparison.Ordinal))?[prefix.Length..].Trim('"');
}
