using System.CommandLine;
using Masterplan.Bench.Reports;

namespace Masterplan.Bench.Bootstrap;

/// <summary><c>simulate</c>: a default history of 3+3 nodes, against that cluster's bootstrap in an ordinary rehearsal.</summary>
internal static class SimulateBench
{
    private const double RehearsalSpeed = 60;

    private static readonly Option<string> Executable = new("--program") { Description = "The built program.", Required = true };

    private static readonly Option<int> Seed = new("--seed")
    {
        Description = "A seed that chooses 3+3 nodes, and whose history breaks no promise.",
        DefaultValueFactory = _ => 3,
    };

    public static Command Create()
    {
        var command = new Command("simulate", "Plays 400 days, and compares the time with a bootstrap.") { Seed, Executable, Report.Json };
        command.SetAction(async parsed =>
        {
            await using var program = new MeasuredProgram(parsed.GetValue(Executable)!, new(3, 3));
            var bootstrap = await program.BootstrapAsync(RehearsalSpeed);
            await program.StopRehearsalAsync();
            var (history, events) = await program.SimulateAsync(parsed.GetValue(Seed));
            var row = new Dictionary<string, object>
            {
                ["seed"] = parsed.GetValue(Seed),
                ["events"] = events,
                ["history s"] = history.Wall.TotalSeconds,
                ["bootstrap s"] = bootstrap.Wall.TotalSeconds,
                ["ratio"] = history.Wall / bootstrap.Wall,
                ["peak MiB"] = history.PeakMemory,
                ["cpu s"] = history.Cpu.TotalSeconds,
            };
            Report.Write([row], parsed.GetValue(Report.Json));
        });
        return command;
    }
}
