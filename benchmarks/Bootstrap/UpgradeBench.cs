using System.CommandLine;
using Masterplan.Bench.Reports;

namespace Masterplan.Bench.Bootstrap;

/// <summary><c>upgrade</c>: a new cluster with the default spec goes to the next minor version, without any option.</summary>
internal static class UpgradeBench
{
    private const double BootstrapSpeed = 60;
    private const string Version = "v1.37.1";

    private static readonly Option<string> Nodes = new("--nodes") { Description = "The size, as 3+3.", DefaultValueFactory = _ => "3+3" };
    private static readonly Option<double> Speed = new("--speed") { Description = "Simulated seconds a second.", DefaultValueFactory = _ => 10 };
    private static readonly Option<string> Executable = new("--program") { Description = "The built program.", Required = true };
    private static readonly Option<string> Against = new("--against") { Description = "Another build of the program.", Required = true };

    public static Command Create()
    {
        var command = new Command("upgrade", "Upgrades a cluster in rehearsal, in turns with another build.") { Nodes, Speed, Executable, Against, Alternation.Rounds, Report.Json };
        command.SetAction(async parsed =>
        {
            var (size, speed) = (ClusterSize.Parse(parsed.GetValue(Nodes)!), parsed.GetValue(Speed));
            var rows = await Alternation.CompareAsync(
                parsed.GetValue(Executable)!, parsed.GetValue(Against)!, parsed.GetValue(Alternation.Rounds), one => TimesAsync(one, size, speed));
            Report.Write(rows, parsed.GetValue(Report.Json));
        });
        return command;
    }

    private static async Task<IEnumerable<(string What, double Time)>> TimesAsync(string executable, ClusterSize size, double speed)
    {
        await using var program = new MeasuredProgram(executable, size);
        await program.BootstrapAsync(BootstrapSpeed);
        await program.SetSpeedAsync(speed);
        var upgrade = await program.UpgradeAsync(Version, speed);
        return [($"{size} upgrade, wall s", upgrade.Wall.TotalSeconds), ($"{size} upgrade, cpu s", upgrade.Cpu.TotalSeconds)];
    }
}
