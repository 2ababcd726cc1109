using System.Text;
using System.Text.RegularExpressions;

namespace Masterplan.Rehearsals.Harness;

/// <summary>The versions that a cluster's nodes really have.</summary>
public static partial class ClusterVersions
{
    private const string Manifests = "/etc/kubernetes/manifests";
    private static readonly string[] ControlPlane = ["kube-apiserver", "kube-controller-manager", "kube-scheduler"];

    /// <summary>The control plane is written as <c>v1.37.1</c>, or as <c>v1.37.1 as 1.36</c> if it emulates.</summary>
    public static async Task ShouldHaveVersionsAsync(this Stage stage, string controlPlane, string nodes)
    {
        var status = (await stage.RunAsync("status", "demo")).ShouldSucceed().Summary;
        status["version"].ShouldBe(nodes);
        foreach (var node in status.Json.GetProperty("nodes").EnumerateArray())
        {
            var name = $"{node.GetProperty("name")}";
            $"{name} {node.GetProperty("kubernetes")} {node.GetProperty("state")}".ShouldBe($"{name} {nodes} Ready");
            await using var door = await stage.DoorAsync(name);
            var expected = ControlPlane.Where(_ => name.Contains("-master-", StringComparison.Ordinal)).Select(program => (program, controlPlane));
            foreach (var (program, build) in expected.Append(("kube-proxy", nodes)))
            {
                var manifest = Encoding.UTF8.GetString((await door.ReadAsync($"{Manifests}/{program}.yaml", 0, 1 << 20, default)).ToArray());
                var emulated = Emulation().Match(manifest) is { Success: true } flag ? $" as {flag.Groups[1]}" : "";
                $"{name} {program} {Image().Match(manifest).Groups[1]}{emulated}".ShouldBe($"{name} {program} {build}");
            }
        }
    }

    public static async Task<Line> UpgradeStatusAsync(this Stage stage) => new((await stage.RunAsync("status", "demo")).ShouldSucceed().Summary["upgrade"]);

    /// <summary>Starts an upgrade with a soak, and leaves it as Ctrl-C does once it soaks.</summary>
    public static async Task<string> SoakAsync(this Stage stage, string version, params string[] options)
    {
        using var running = stage.Start(["upgrade", "demo", "--to", version, .. options]);
        (await running.NextAsync(line => line.Event == "Suspended" && line.Text.Contains("Soak, and watch health", StringComparison.Ordinal))).ShouldNotBeNull();
        running.Stop();
        await running.EndAsync();
        return (await stage.UpgradeStatusAsync())["run"];
    }

    [GeneratedRegex(@"image: \S+:(v[0-9.]+)")]
    private static partial Regex Image();

    [GeneratedRegex("--emulated-version=([0-9.]+)")]
    private static partial Regex Emulation();
}
