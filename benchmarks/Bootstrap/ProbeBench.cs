using System.CommandLine;
using Masterplan.Bench.Reports;

namespace Masterplan.Bench.Bootstrap;

/// <summary><c>probe</c>: the status of a rehearsed cluster with its traffic probe, in turns with a tenth of the workers.</summary>
internal static class ProbeBench
{
    private const double Speed = 60;
    private const string Cost = "cpu of host and rehearsal without the start, s";

    private static readonly Option<string> Executable = new("--program") { Description = "The built program.", Required = true };
    private static readonly Option<int> Workers = new("--workers") { Description = "Of the larger cluster.", DefaultValueFactory = _ => 100 };

    public static Command Create()
    {
        var command = new Command("probe", "The cost of reading a cluster's health, over that with a tenth of the workers.")
        {
            Executable, Workers, Alternation.Rounds, Report.Json,
        };
        command.SetAction(async parsed =>
        {
            var (program, workers) = (parsed.GetRequiredValue(Executable), parsed.GetValue(Workers));
            await using MeasuredProgram large = new(program, new(3, workers)), small = new(program, new(3, workers / 10));
            foreach (var cluster in new[] { small, large })
            {
                await cluster.BootstrapAsync(Speed);
                // At a higher speed, the timers of idle nodes would count as the cost of the reading.
                await cluster.SetSpeedAsync(1);
            }

            var rows = await Alternation.CompareAsync(large, small, parsed.GetValue(Alternation.Rounds), CostsAsync);
            Report.Write(rows.WithLimit(Cost, 12), parsed.GetValue(Report.Json));
        });
        return command;
    }

    private static async Task<IEnumerable<(string What, double Time)>> CostsAsync(MeasuredProgram program)
    {
        var start = await program.StartOnlyAsync();
        var status = await program.StatusAsync();
        return
        [
            (Cost, (status.Cpu - start.Cpu + status.RehearsalCpu).TotalSeconds),
            ("wall, s", status.Wall.TotalSeconds),
            (Report.PeakMemory, status.PeakMemory),
        ];
    }
}
