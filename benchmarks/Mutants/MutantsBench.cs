using System.CommandLine;
using System.Text.RegularExpressions;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Bench.Bootstrap;
using Masterplan.Bench.Reports;
using Masterplan.Host.Commands;
using Masterplan.Rehearsal.Virtual;
using Masterplan.Scenarios.Simulation;
using Masterplan.Simulator;
using Masterplan.Simulator.Aiming;

namespace Masterplan.Bench.Mutants;

/// <summary>
/// <c>mutants</c>: the aimed histories of <c>simulate --workflows</c>, for each mutant.
/// All share this process, because a start costs more than most mutants.
/// </summary>
internal static class MutantsBench
{
    private const string Survived = "survived";

    private static readonly Option<string> Only = new("--only")
    {
        Description = "A regular expression for WORKFLOW/STEP, such as ^node- or /Gate.",
        DefaultValueFactory = _ => "",
    };

    private static readonly Option<bool> Harmful = new("--harmful")
    {
        Description = "Leave out the mutants that another guard makes harmless.",
    };

    public static Command Create()
    {
        var command =
            new Command("mutants", "Takes each guard out of the shipped workflows, and simulates them.")
        {
            Only, Harmful, Report.Json,
        };
        command.SetAction(RunAsync);
        return command;
    }

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var mutants = Mutant.All()
            .Where(mutant => Regex.IsMatch(mutant.Name, parsed.GetValue(Only)!))
            .Where(mutant => !parsed.GetValue(Harmful) || OtherGuards.Of(mutant.Name) is null);
        var rows = new List<Dictionary<string, object>>();
        foreach (var mutant in mutants)
        {
            var before = Environment.CpuUsage.TotalTime;
            var (verdict, reason) = await JudgeAsync(mutant, cancellationToken);
            var seconds = (Environment.CpuUsage.TotalTime - before).TotalSeconds;
            await Console.Error.WriteLineAsync($"{mutant.Name}: {verdict} after {seconds:0} s. {reason}", CancellationToken.None);
            rows.Add(new()
            {
                ["mutant"] = mutant.Name,
                ["verdict"] = verdict,
                ["cpu s"] = seconds,
                ["peak MiB"] = ProcessFacts.PeakMemory(Environment.ProcessId),
            });
        }

        if (rows.Count == 0)
        {
            await Console.Error.WriteLineAsync("No mutant has such a name.", CancellationToken.None);
            return 2;
        }

        Report.Write(rows, parsed.GetValue(Report.Json));
        var totals = rows.CountBy(row => row["verdict"]).Select(total => $"{total.Value} {total.Key}");
        await Console.Error.WriteLineAsync(string.Join(", ", totals), CancellationToken.None);
        return rows.Exists(row => row["verdict"] is Survived) ? 1 : 0;
    }

    private static async Task<(string Verdict, string Reason)> JudgeAsync(
        Mutant mutant, CancellationToken token)
    {
        var root = RootCommandFactory.Create();
        CommandLine program = (arguments, leave) => CommandRunner.RunAsync(root, arguments, leave);
        var setup = new SimulationSetup(program, [mutant.ToFile()]) { Plant = FrameMutation.Plant, CancellationToken = token };
        try
        {
            var aim = new Aim(setup, seed: 1, given: null);
            if (await SingleThread.RunAsync(() => aim.PlayAsync((_, _) => { })) is { Violation: { } broken })
                return ("caught", $"{broken.Promise.Id}: {broken.How}");
        }
        catch (ConfigurationException refusal)
        {
            return ("refused", refusal.Message);
        }

        if (setup.Tally.Counts.Any(count => count.Succeeded == 0))
            return ("caught", "It never succeeded.");
        return OtherGuards.Of(mutant.Name) is { } guard ? ("harmless", guard) : (Survived, "");
    }
}
