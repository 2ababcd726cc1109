using System.CommandLine;
using Masterplan.Bench.Reports;

namespace Masterplan.Bench.Bootstrap;

/// <summary><c>encryption</c>: switching WireGuard on and off for 100 rehearsed workers, in turns with 10.</summary>
internal static class EncryptionBench
{
    private const double Speed = 60;
    private const string On = "switching on, s";
    private const string Off = "switching off, s";

    private static readonly Option<string> Executable =
        new("--program") { Description = "The built program.", Required = true };

    public static Command Create()
    {
        var command = new Command("encryption", "Switching WireGuard for 100 workers, over 10.")
        {
            Executable, Alternation.Rounds, Report.Json,
        };
        command.SetAction(async parsed =>
        {
            await using var large = new MeasuredProgram(parsed.GetRequiredValue(Executable), new(3, 100));
            await using var small = new MeasuredProgram(parsed.GetRequiredValue(Executable), new(3, 10));
            await small.BootstrapAsync(Speed);
            await large.BootstrapAsync(Speed);

            var rows = await Alternation.CompareAsync((large, 100), (small, 10), parsed.GetValue(Alternation.Rounds), CostsAsync);
            Report.Write(rows.WithLimit(On, 12).WithLimit(Off, 12), parsed.GetValue(Report.Json));
        });
        return command;
    }

    private static async Task<IEnumerable<(string What, double Time)>> CostsAsync((MeasuredProgram Program, int Workers) cluster)
    {
        var on = await SwitchAsync("wireguard");
        var off = await SwitchAsync("none");
        return [(On, on.Wall.TotalSeconds), (Off, off.Wall.TotalSeconds), (Report.PeakMemory, Math.Max(on.PeakMemory, off.PeakMemory))];

        Task<Measurement> SwitchAsync(string encryption) => cluster.Program.CommandAsync(
            $"bootstrap {MeasuredProgram.Cluster} --speed {Speed}",
            $$"""{masters: {count: 3}, workers: {count: {{cluster.Workers}} }, network: {encryption: {{encryption}} } }""");
    }
}
