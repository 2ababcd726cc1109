using System.CommandLine;
using System.Diagnostics;
using System.Text.Json.Nodes;
using Masterplan.Bench.Bootstrap;
using Masterplan.Bench.Reports;

namespace Masterplan.Bench.Serving;

/// <summary><c>idle</c>: a server that only watches its clusters. The rehearsal is a process of its own, and does not count.</summary>
internal static class IdleBench
{
    private const int BootstrapsAtOnce = 3;
    private static readonly Option<int> Clusters = new("--clusters") { Description = "How many clusters, each of one master and three workers.", DefaultValueFactory = _ => 30 };
    private static readonly Option<double> Minutes = new("--minutes") { Description = "How long to measure.", DefaultValueFactory = _ => 7.5 };
    private static readonly Dictionary<string, string> Settings = new() { ["MASTERPLAN_LARGE_QUOTAS"] = "true" };

    /// <summary>The first checks compile their code.</summary>
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(130);

    public static Command Create()
    {
        var command = new Command("idle", "Processor time and memory of a server whose clusters need nothing.") { ServedProgram.Program, ServedProgram.Folder, Clusters, Minutes, Report.Json };
        command.SetAction(async parsed =>
        {
            var program = parsed.GetValue(ServedProgram.Program)!;
            var folder = Directory.CreateDirectory(Path.Combine(parsed.GetValue(ServedProgram.Folder)!, $"masterplan-bench-{Guid.NewGuid():n}"));
            await ServedProgram.RunAsync(program, folder, Settings, "rehearsal", "start", "--speed", "60");
            await using var building = await ServedProgram.StartAsync(program, folder, Settings);
            await BuildAsync(building, parsed.GetValue(Clusters));
            await building.KillAsync();

            // The peak of the bootstraps is not that of an idle server.
            await using var idle = await ServedProgram.StartAsync(program, folder, Settings);
            Report.Write(await MeasureAsync(idle, TimeSpan.FromMinutes(parsed.GetValue(Minutes))), parsed.GetValue(Report.Json));
        });
        return command;
    }

    private static async Task BuildAsync(ServedProgram served, int clusters)
    {
        const string Spec = "masters: { count: 1 }\nworkers: { count: 3 }\n";
        var names = Enumerable.Range(1, clusters).Select(number => $"idle-{number}").ToList();
        await BuildAsync(names[0]);
        await Parallel.ForEachAsync(names.Skip(1), new ParallelOptions { MaxDegreeOfParallelism = BootstrapsAtOnce }, async (name, _) => await BuildAsync(name));

        // Without a backup, the schedule would take one during the measurement.
        async Task BuildAsync(string name)
        {
            await RunAsync(served, "cluster-bootstrap", new() { ["cluster"] = name, ["spec"] = Spec });
            await RunAsync(served, "cluster-backup", new() { ["cluster"] = name });
        }
    }

    private static async Task RunAsync(ServedProgram served, string workflow, JsonObject input)
    {
        var run = (string)(await served.PostAsync($"/workflows/{workflow}", input))["run"]!;
        while (true)
        {
            await Task.Delay(TimeSpan.FromSeconds(1), TimeProvider.System);
            var detail = JsonNode.Parse(await served.Client.GetStringAsync($"/api/runs/{run}"))!;
            var status = (string?)detail["run"]!["status"];
            if (status == "succeeded")
                return;
            if (status != "under way")
                throw new InvalidOperationException($"'{workflow}' of '{input["cluster"]}' is {status}: {detail["incidents"]}");
        }
    }

    private static async Task<List<Dictionary<string, object>>> MeasureAsync(ServedProgram served, TimeSpan length)
    {
        await Task.Delay(WarmUp, TimeProvider.System);
        var (started, before) = (Stopwatch.GetTimestamp(), ProcessFacts.Cpu(served.ProcessId));
        await Task.Delay(length, TimeProvider.System);
        var share = (ProcessFacts.Cpu(served.ProcessId) - before) / Stopwatch.GetElapsedTime(started);
        var peak = ProcessFacts.PeakMemory(served.ProcessId);
        return
        [
            Report.Figure("processor time", share * 100, "% of a core"),
            Report.Figure("peak memory", peak, "MiB"),
            Report.Figure("runs of repair-check", await served.CountAsync(new() { ["definitionId"] = "repair-check" }), "runs"),
            Report.Figure("repairs", await served.CountAsync(new() { ["definitionId"] = "worker-repair" }), "runs"),
        ];
    }
}
