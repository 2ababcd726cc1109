using System.CommandLine;
using System.Globalization;
using System.Text.RegularExpressions;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Bench.Reports;

namespace Masterplan.Bench.Labs;

/// <summary><c>bastion</c>: a bootstrap of 3+1 stand-in nodes through the lab's sshd, in turns with a direct one.</summary>
internal static partial class BastionBench
{
    private const string Duration = "bootstrap, s";
    private const string Name = "bench";
    private const string Direct = "workers: {count: 1}\n";

    public static Command Create()
    {
        var command = new Command("bastion", "A bootstrap in the lab through a bastion, over a direct one.")
        {
            LabProgram.Option, Alternation.Rounds, Report.Json,
        };
        command.SetAction(async parsed =>
        {
            // The lab replaces any bastion with its own.
            var hostKey = SshKey.Create("any").PublicKey;
            var bastion = $"{{address: 198.51.100.7, user: jump, hostKey: '{hostKey}', privateKey: '${{secret:bastion}}'}}";
            var lab = new LabProgram(parsed.GetRequiredValue(LabProgram.Option));
            var rows = await Alternation.CompareAsync(
                $"{Direct}access: {{bastion: {bastion} }}", Direct, parsed.GetValue(Alternation.Rounds), spec => MeasureAsync(lab, spec));
            Report.Write(rows.WithLimit(Duration, 1.2), parsed.GetValue(Report.Json));
        });
        return command;
    }

    private static async Task<IEnumerable<(string, double)>> MeasureAsync(LabProgram lab, string spec)
    {
        var file = Path.Combine(Path.GetTempPath(), $"{Path.GetRandomFileName()}.yaml");
        await File.WriteAllTextAsync(file, spec);
        try
        {
            var (lines, _) = await lab.RunAsync("bootstrap", Name, file, "--stand-ins");
            return [(Duration, double.Parse(Seconds().Match(string.Join('\n', lines)).Groups[1].Value, CultureInfo.InvariantCulture))];
        }
        finally
        {
            File.Delete(file);
            await lab.RunAsync("down", Name);
        }
    }

    [GeneratedRegex(@"succeeded: \d+ changes in ([\d.]+) s")]
    private static partial Regex Seconds();
}
