using System.CommandLine;
using Masterplan.Bench.Reports;

namespace Masterplan.Bench.Bootstrap;

/// <summary><c>commands</c>: the help and the status of a rehearsed cluster, in turns with another build.</summary>
internal static class CommandsBench
{
    private const double Speed = 60;

    private static readonly Option<string> Executable = new("--program") { Description = "The built program.", Required = true };

    public static Command Create()
    {
        var command = new Command("commands", "The milliseconds of --help and status, in turns with another build.")
        {
            Executable, Alternation.Against, Alternation.Rounds, Report.Json,
        };
        command.SetAction(async parsed =>
        {
            var program = parsed.GetRequiredValue(Executable);
            var peer = parsed.GetValue(Alternation.Against) ?? program;
            await using MeasuredProgram own = new(program, new(3, 3)), other = new(peer, new(3, 3));
            await own.BootstrapAsync(Speed);
            await other.BootstrapAsync(Speed);
            var rounds = parsed.GetValue(Alternation.Rounds);
            var rows = await Alternation.CompareAsync(own, other, rounds, TimesAsync);
            Report.Write(rows.WithLimit("status NAME", 1.3), parsed.GetValue(Report.Json));
        });
        return command;
    }

    private static async Task<IEnumerable<(string What, double Time)>> TimesAsync(MeasuredProgram program) =>
    [
        ("--help", await program.TimeAsync("--help")),
        ("status", await program.TimeAsync("status")),
        ("status NAME", await program.TimeAsync("status", MeasuredProgram.Cluster)),
    ];
}
