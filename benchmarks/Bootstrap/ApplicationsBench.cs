using System.CommandLine;
using Masterplan.Bench.Reports;

namespace Masterplan.Bench.Bootstrap;

/// <summary><c>applications</c>: a bootstrap that adds ten times the usual manifests and charts, against the usual ones.</summary>
internal static class ApplicationsBench
{
    private const double RehearsalSpeed = 60;
    private const int UsualObjects = 200;
    private const int UsualCharts = 20;

    private static readonly Option<string> Executable = new("--program") { Description = "The built program.", Required = true };

    public static Command Create()
    {
        var command = new Command("applications", "Installs 2,000 objects and 200 charts, against a tenth.") { Executable, Report.Json };
        command.SetAction(async parsed =>
        {
            var usual = await MeasureAsync(parsed.GetValue(Executable)!, factor: 1);
            var tenfold = await MeasureAsync(parsed.GetValue(Executable)!, factor: 10);
            var row = new Dictionary<string, object>
            {
                ["usual s"] = usual.Wall.TotalSeconds,
                ["tenfold s"] = tenfold.Wall.TotalSeconds,
                ["ratio"] = tenfold.Wall / usual.Wall,
                ["peak MiB"] = tenfold.PeakMemory,
                ["cpu s"] = tenfold.Cpu.TotalSeconds,
                ["rehearsal cpu s"] = tenfold.RehearsalCpu.TotalSeconds,
            };
            Report.Write([row], parsed.GetValue(Report.Json));
        });
        return command;
    }

    private static async Task<Measurement> MeasureAsync(string executable, int factor)
    {
        var objects = Enumerable.Range(1, UsualObjects * factor).Select(ConfigMap);
        var charts = Enumerable.Range(1, UsualCharts * factor).Select(Chart);

        await using var program = new MeasuredProgram(executable, new(1, 3));
        await program.BootstrapAsync(RehearsalSpeed);
        program.AddToSpec(["manifests:", "- name: maps", "  content: |", .. objects, "charts:", .. charts]);
        return await program.BootstrapAsync(RehearsalSpeed);
    }

    private static string ConfigMap(int number) =>
        $$"""    --- {apiVersion: v1, kind: ConfigMap, metadata: {name: m{{number}} }, data: {a: b} }""";

    private static string Chart(int number) =>
        $$"""- {name: c{{number}}, repository: 'https://charts.example.org', version: 1.0.0}""";
}
