using System.CommandLine;
using System.Diagnostics;
using Masterplan.Bench.Reports;

namespace Masterplan.Bench.Labs;

/// <summary><c>upgrade</c>: each round builds a lab with real Kubernetes, and upgrades its cluster without any option.</summary>
internal static class UpgradeBench
{
    private const string Cluster = "bench";
    private const string Duration = "upgrade, s";

    private static readonly Argument<FileInfo> Spec = new("spec") { Description = "The cluster's spec, with the version to begin at." };
    private static readonly Option<string> Version = new("--to") { Description = "The Kubernetes version to reach.", Required = true };
    private static readonly Option<DirectoryInfo> Artifacts = new("--artifacts") { Description = "The lab's downloads of both versions.", Required = true };
    private static readonly Option<FileInfo> Against = new("--against") { Description = "The script lab of another clone.", Required = true };

    public static Command Create()
    {
        var command = new Command("upgrade", "Upgrades a cluster in a lab, in turns with another clone.")
        {
            Spec, Version, Artifacts, LabProgram.Option, Against, Alternation.Rounds, Report.Json,
        };
        command.SetAction(async parsed =>
        {
            var (own, peer) = (parsed.GetRequiredValue(LabProgram.Option), parsed.GetRequiredValue(Against).FullName);
            var rows = await Alternation.CompareAsync(own, peer, parsed.GetValue(Alternation.Rounds), lab => TimesAsync(parsed, new(lab)));
            Report.Write(rows.WithLimit(Duration, 1.05), parsed.GetValue(Report.Json));
        });
        return command;
    }

    private static async Task<IEnumerable<(string What, double Time)>> TimesAsync(ParseResult parsed, LabProgram lab)
    {
        try
        {
            await lab.RunAsync("bootstrap", Cluster, parsed.GetRequiredValue(Spec).FullName, "--artifacts", parsed.GetRequiredValue(Artifacts).FullName);
            var began = Stopwatch.GetTimestamp();
            var (_, peak) = await lab.RunAsync("run", Cluster, "upgrade", Cluster, "--to", parsed.GetRequiredValue(Version));
            var upgrade = Stopwatch.GetElapsedTime(began);

            began = Stopwatch.GetTimestamp();
            await lab.RunAsync("run", Cluster, "status", Cluster);
            var status = Stopwatch.GetElapsedTime(began);
            return [(Duration, upgrade.TotalSeconds), ("status NAME, s", status.TotalSeconds), (Report.PeakMemory, peak)];
        }
        finally
        {
            await lab.RunAsync("down", Cluster);
        }
    }
}
