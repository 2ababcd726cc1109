using System.CommandLine;
using Masterplan.Bench.Reports;

namespace Masterplan.Bench.Bootstrap;

/// <summary><c>apply</c>: an unchanged file, in turns with its plan.</summary>
internal static class ApplyBench
{
    private const double Speed = 60;
    private const string Duration = "wall, s";

    private static readonly Option<string> Executable =
        new("--program") { Description = "The built program.", Required = true };

    public static Command Create()
    {
        var command = new Command("apply", "An unchanged apply of 3+100 nodes, over its plan.")
        {
            Executable, Alternation.Rounds, Report.Json,
        };
        command.SetAction(async parsed =>
        {
            await using var cluster = new MeasuredProgram(parsed.GetRequiredValue(Executable), new(3, 100));
            await cluster.ApplyAsync(Speed);

            var rounds = parsed.GetValue(Alternation.Rounds);
            var rows = await Alternation.CompareAsync(cluster.ApplyAsync, cluster.PlanAsync, rounds, CostsAsync);
            Report.Write(rows.WithLimit(Duration, 1.1), parsed.GetValue(Report.Json));
        });
        return command;
    }

    private static async Task<IEnumerable<(string, double)>> CostsAsync(Func<double, Task<Measurement>> command)
    {
        var run = await command(Speed);
        if (run.Changes > 0)
            throw new InvalidOperationException("The cluster differs from its spec.");

        return [(Duration, run.Wall.TotalSeconds), (Report.PeakMemory, run.PeakMemory)];
    }
}
