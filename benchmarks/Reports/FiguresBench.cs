using System.CommandLine;
using System.Diagnostics;
using System.Text.Json.Nodes;

namespace Masterplan.Bench.Reports;

/// <summary><c>figures</c>: runs the benchmarks that users decide by, and writes their table into benchmarks/README.md.</summary>
internal static class FiguresBench
{
    private const string Begin = "<!-- `./bench figures` writes this part. -->";
    private const string End = "<!-- End of the generated part. -->";

    private const string Bootstrap = "bootstrap --nodes 3+3,3+100 --speed 10";
    private const string Probe = "probe --pods 50 --rounds 3";
    private const string Idle = "idle --clusters 30 --minutes 5";
    private const string Http = "http --rate 200 --seconds 20";

    private static readonly Figure[] Figures =
    [
        new("bootstrap of 3+3 nodes", Bootstrap, rows => $"{Number(rows[0], "ratio"):0.00} times the simulated cloud's delays"),
        new("bootstrap of 3+100 nodes", Bootstrap,
            rows => $"{Number(rows[3], "ratio"):0.00} times the simulated cloud's delays; {Number(rows[3], "peak MiB"):0} MiB"),
        new("bootstrap of 3+100 nodes that need no change", Bootstrap, rows => $"{Number(rows[4], "wall s"):0.0} s"),
        new("`plan` of 3+100 nodes", Bootstrap, rows => $"{Number(rows[5], "wall s"):0.0} s; {Number(rows[5], "peak MiB"):0} MiB"),
        new("`status` with 100 workers and 5,000 pods", Probe, rows => Growth(rows[1], rows[2])),
        new("switching WireGuard on for 100 workers", "encryption --rounds 1", rows => Growth(rows[0], rows[2])),
        new("200 HTTP requests a second, each of which starts a run", Http,
            rows => $"answers in {Number(rows[2], "figure"):0} ms (p50) and {Number(rows[3], "figure"):0} ms (p99); "
                + $"{Number(rows[0], "figure"):0} lost"),
        new("activities with a checkpoint on SQLite, in 8 runs at once", "runtime", rows => $"{Number(rows[0], "figure"):#,0} a second"),
        new("resumed bookmarks, in 8 runs at once", "runtime", rows => $"{Number(rows[2], "figure"):#,0} a second"),
        new("idle server with 30 clusters and all schedules", Idle,
            rows => $"{Number(rows[0], "figure"):0.0} % of a core; {Number(rows[1], "figure"):0} MiB"),
    ];

    private static readonly Option<string> Root = new("--root") { Description = "The checkout.", Required = true };

    public static Command Create()
    {
        var command = new Command("figures", "Measures the figures of benchmarks/README.md, and writes their table.") { Root };
        command.SetAction(parsed => WriteAsync(parsed.GetRequiredValue(Root)));
        return command;
    }

    private static async Task WriteAsync(string root)
    {
        var release = typeof(FiguresBench).Assembly.GetName().Version!.ToString(3);
        var machine = $"{Environment.ProcessorCount} cores of {Processor()}";
        List<string> lines = [$"Release {release}, on {machine}.", "", "| measurement | result | command |", "|---|---|---|"];
        foreach (var figures in Figures.GroupBy(figure => figure.Command))
        {
            var rows = await MeasureAsync(root, figures.Key);
            foreach (var figure in figures)
            {
                lines.Add($"| {figure.What} | {figure.Result(rows)} | `./bench {figure.Command}` |");
                Console.WriteLine(lines[^1]);
            }
        }

        var file = Path.Combine(root, "benchmarks", "README.md");
        var page = await File.ReadAllTextAsync(file);
        var (before, table, after) = (page.Split(Begin)[0], string.Join('\n', lines), page.Split(End)[1]);
        await File.WriteAllTextAsync(file, $"{before}{Begin}\n\n{table}\n\n{End}{after}");
    }

    /// <summary>Each benchmark gets a process of its own, because some measure that process or change its variables.</summary>
    private static async Task<List<JsonNode>> MeasureAsync(string root, string command)
    {
        var start = new ProcessStartInfo(Path.Combine(root, "bench"), [.. command.Split(' '), "--json"]) { RedirectStandardOutput = true };
        using var bench = Process.Start(start)!;
        var printed = await bench.StandardOutput.ReadToEndAsync();
        await bench.WaitForExitAsync();
        if (bench.ExitCode != 0)
            throw new InvalidOperationException($"`./bench {command}` ended with exit code {bench.ExitCode}.");

        return [.. printed.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => JsonNode.Parse(line)!)];
    }

    private static string Growth(JsonNode time, JsonNode memory) =>
        $"{Number(time, "this"):0.0} s, or {Number(time, "ratio"):0.0} times as long as for a tenth; {Number(memory, "this"):0} MiB";

    private static double Number(JsonNode row, string column) => (double)row[column]!;

    private static string Processor()
    {
        var model = File.ReadLines("/proc/cpuinfo").FirstOrDefault(line => line.StartsWith("model name", StringComparison.Ordinal));
        return model?.Split(':')[1].Trim() ?? "an unnamed processor";
    }

    private sealed record Figure(string What, string Command, Func<List<JsonNode>, string> Result);
}
