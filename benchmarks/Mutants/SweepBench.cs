using System.CommandLine;
using Masterplan.Bench.Reports;
using Masterplan.Host.Commands;
using Masterplan.Operations.Workflows;
using Masterplan.Rehearsal.Virtual;
using Masterplan.Server.Elsa.Definitions.Files;
using Masterplan.Simulator;
using Masterplan.Simulator.Aiming;

namespace Masterplan.Bench.Mutants;

/// <summary><c>sweep</c>: the sweep of all shipped workflows, against a history of 400 days.</summary>
internal static class SweepBench
{
    /// <summary>A test proves that its history reaches the last day.</summary>
    private const int HistorySeed = 7301;

    public static Command Create()
    {
        var command = new Command("sweep", "Plays every pair of the sweep, and compares the time with 400 days.") { Report.Json };
        command.SetAction((parsed, token) => MeasureAsync(parsed.GetValue(Report.Json), token));
        return command;
    }

    private static async Task<int> MeasureAsync(bool asJson, CancellationToken token)
    {
        var root = RootCommandFactory.Create();
        CommandLine program = (arguments, leave) => CommandRunner.RunAsync(root, arguments, leave);
        var shipped = Release.OfProgram().Workflows.Select(one => new WorkflowFile($"{one.Id}.json", one.Document.ToJsonString()));
        var setup = new SimulationSetup(program, []) { CancellationToken = token };
        var aim = new Aim(new(program, [.. shipped]) { CancellationToken = token }, seed: 1, given: null);
        var (sweep, broken) = (0.0, 0);
        foreach (var exercise in Exercises.All)
            sweep += await PlayAsync(exercise.Name, () => aim.PlayAsync(exercise, [aim.SweepOf(exercise)]));
        var history = await PlayAsync("400 days", () => Life.PlayAsync(History.Of(HistorySeed, days: 400, null), setup));

        var row = new Dictionary<string, object>
        {
            ["pairs"] = aim.SweptPairs,
            ["sweep cpu s"] = sweep,
            ["history cpu s"] = history,
            ["ratio"] = sweep / history,
        };
        Report.Write([row], asJson);
        return broken == 0 ? 0 : 1;

        async Task<double> PlayAsync(string name, Func<Task<Outcome>> play)
        {
            var (began, pairs) = (Environment.CpuUsage.TotalTime, aim.SweptPairs);
            var outcome = await SingleThread.RunAsync(play);
            var seconds = (Environment.CpuUsage.TotalTime - began).TotalSeconds;
            await Console.Error.WriteLineAsync($"{name}: {aim.SweptPairs - pairs} pairs, {seconds:0} s", CancellationToken.None);
            if (outcome.Violation is { } violation)
            {
                broken++;
                await Console.Error.WriteLineAsync($"{string.Join('\n', outcome.Story)}\n{violation.How}", CancellationToken.None);
            }

            return seconds;
        }
    }
}
