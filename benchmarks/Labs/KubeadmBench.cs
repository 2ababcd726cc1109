using System.CommandLine;
using System.Diagnostics;
using System.Text.Json.Nodes;
using Masterplan.Bench.Reports;

namespace Masterplan.Bench.Labs;

/// <summary><c>kubeadm</c>: each round builds 3+3 real nodes with Masterplan, wipes them, and builds them again with kubeadm.</summary>
internal static class KubeadmBench
{
    private const string Cluster = KubeadmCluster.Name;

    private static readonly Argument<string> Version = new("version") { Description = "The Kubernetes version in the folder." };

    private static readonly Option<DirectoryInfo> Artifacts = new("--artifacts")
    {
        Description = "The lab's downloads, with kubeadm beside the kubelet.", Required = true,
    };

    public static Command Create()
    {
        var command = new Command("kubeadm", "From booted nodes to all nodes Ready, in turns with kubeadm.")
        {
            Version, Artifacts, LabProgram.Option, Alternation.Rounds, Report.Json,
        };
        command.SetAction(async parsed =>
        {
            var rounds = new List<(double Ours, double Theirs)>();
            for (var round = 0; round < parsed.GetValue(Alternation.Rounds); round++)
                rounds.Add(await MeasureAsync(parsed, new(parsed.GetRequiredValue(LabProgram.Option))));

            var ours = rounds.Select(round => round.Ours).Order().ElementAt(rounds.Count / 2);
            var theirs = rounds.Select(round => round.Theirs).Order().ElementAt(rounds.Count / 2);
            Report.Write(
                [
                    Report.Figure("Masterplan, median", ours, "s"),
                    Report.Figure("kubeadm, median", theirs, "s"),
                    Report.Figure("Masterplan over kubeadm", ours / theirs, "times"),
                ],
                parsed.GetValue(Report.Json));
        });
        return command;
    }

    private static async Task<(double Ours, double Theirs)> MeasureAsync(ParseResult parsed, LabProgram lab)
    {
        var file = Path.GetTempFileName();
        await File.WriteAllTextAsync(file, $$"""
            kubernetes: {version: {{parsed.GetRequiredValue(Version)}} }
            addOns: {coreDns: false, metricsServer: false, ingress: none, volumes: false, networkPolicies: false, trafficProbe: false}
            """);
        try
        {
            await lab.RunAsync("bootstrap", Cluster, file, "--artifacts", parsed.GetRequiredValue(Artifacts).FullName);
            var ours = await OwnSecondsAsync(lab);
            var peer = await KubeadmCluster.PrepareAsync(lab);
            var began = Stopwatch.GetTimestamp();
            await peer.BuildAsync();
            return (ours, Stopwatch.GetElapsedTime(began).TotalSeconds);
        }
        finally
        {
            File.Delete(file);
            await lab.RunAsync("down", Cluster);
        }
    }

    /// <summary>From the boot of the last master, before which no node is configured. Workers may still boot then.</summary>
    private static async Task<double> OwnSecondsAsync(LabProgram lab)
    {
        var run = JsonNode.Parse((await lab.RunAsync("run", Cluster, "runs", "--json")).Lines[0])!["id"];
        var steps = JsonNode.Parse((await lab.RunAsync("run", Cluster, "runs", "show", $"{run}", "--json")).Lines[^1])!["steps"]!.AsArray();
        return (EndOf("All nodes are Ready", "") - EndOf("Wait until it answers", "-master-")).TotalSeconds;

        DateTimeOffset EndOf(string name, string node) => steps
            .Where(step => (string?)step!["name"] == name && $"{step["node"]}".Contains(node, StringComparison.Ordinal))
            .Max(step => (DateTimeOffset)step!["completedAt"]!);
    }
}
