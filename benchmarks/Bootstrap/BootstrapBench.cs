using System.CommandLine;
using Masterplan.Bench.Reports;

namespace Masterplan.Bench.Bootstrap;

/// <summary><c>bootstrap</c>: a whole cluster from nothing, then the same again unchanged, and its plan.</summary>
internal static class BootstrapBench
{
    /// <summary>The speed at which an unchanged cluster is looked through.</summary>
    private const double SecondSpeed = 60;

    private static readonly Option<string> Nodes = new("--nodes") { Description = "Sizes, as 3+3,3+100.", DefaultValueFactory = _ => "3+3,3+100" };
    private static readonly Option<double> Speed = new("--speed") { Description = "Simulated seconds a second.", DefaultValueFactory = _ => 10 };
    private static readonly Option<string> Executable = new("--program") { Description = "The built program.", Required = true };

    public static Command Create()
    {
        var command = new Command("bootstrap", "Builds clusters in rehearsal and compares the time with the longest chain of simulated waits.") { Nodes, Speed, Executable, Alternation.Against, Alternation.Rounds, Report.Json };
        command.SetAction(async parsed =>
        {
            var rows = new List<IReadOnlyDictionary<string, object>>();
            foreach (var size in parsed.GetValue(Nodes)!.Split(',').Select(ClusterSize.Parse))
            {
                var (program, speed) = (parsed.GetValue(Executable)!, parsed.GetValue(Speed));
                if (parsed.GetValue(Alternation.Against) is { } peer)
                    rows.AddRange(await Alternation.CompareAsync(program, peer, parsed.GetValue(Alternation.Rounds), one => TimesAsync(one, size, speed)));
                else
                    rows.AddRange(await MeasureAsync(program, size, speed));
            }

            Report.Write(rows, parsed.GetValue(Report.Json));
        });
        return command;
    }

    private static async Task<IReadOnlyList<IReadOnlyDictionary<string, object>>> MeasureAsync(string executable, ClusterSize size, double speed)
    {
        await using var program = new MeasuredProgram(executable, size);
        var first = await program.BootstrapAsync(speed);
        await program.SetSpeedAsync(SecondSpeed);
        var second = await program.BootstrapAsync(SecondSpeed);
        var plan = await program.PlanAsync(SecondSpeed);
        return [Row(size, "from nothing", speed, first), Row(size, "unchanged", SecondSpeed, second), Row(size, "plan", SecondSpeed, plan with { Start = TimeSpan.Zero })];
    }

    private static async Task<IEnumerable<(string What, double Time)>> TimesAsync(string executable, ClusterSize size, double speed)
    {
        await using var program = new MeasuredProgram(executable, size);
        var first = await program.BootstrapAsync(speed);
        await program.SetSpeedAsync(SecondSpeed);
        var second = await program.BootstrapAsync(SecondSpeed);
        var plan = await program.PlanAsync(SecondSpeed);
        return
        [
            ($"{size} from nothing, wall s", first.Wall.TotalSeconds),
            ($"{size} from nothing, start s", first.Start.TotalSeconds),
            ($"{size} from nothing, waits s", first.Chain.TotalSeconds),
            ($"{size} from nothing, cpu s", (first.Cpu + first.RehearsalCpu).TotalSeconds),
            ($"{size} unchanged, wall s", second.Wall.TotalSeconds),
            ($"{size} plan, wall s", plan.Wall.TotalSeconds),
        ];
    }

    private static Dictionary<string, object> Row(ClusterSize size, string what, double speed, Measurement measured) => new()
    {
        ["nodes"] = size.ToString(),
        ["bootstrap"] = what,
        ["speed"] = speed,
        ["wall s"] = measured.Wall.TotalSeconds,
        ["start s"] = measured.Start.TotalSeconds,
        ["waits s"] = measured.Chain.TotalSeconds,
        ["ratio"] = measured.Chain > TimeSpan.Zero ? (measured.Wall - measured.Start) / measured.Chain : 0.0,
        ["changes"] = measured.Changes,
        ["peak MiB"] = measured.PeakMemory,
        ["cpu s"] = measured.Cpu.TotalSeconds,
        ["rehearsal cpu s"] = measured.RehearsalCpu.TotalSeconds,
    };
}
