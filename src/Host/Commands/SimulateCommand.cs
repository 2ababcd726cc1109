using Masterplan.Host.Simulation;
using Masterplan.Rehearsal.Virtual;

namespace Masterplan.Host.Commands;

internal static class SimulateCommand
{
    private const string TrialsSetting = "MASTERPLAN_SHRINK_TRIALS";
    private const int UsualTrials = 12;
    private const int MostDays = 3_000;
    private const int MostSeeds = 100_000;

    private static readonly Option<FileInfo?> Spec = CommonOptions.Of<FileInfo?>("--spec", "FILE",
        "The cluster's spec, or - for standard input. Without it, the seed chooses one.");

    private static readonly Option<DirectoryInfo?> Workflows = CommonOptions.Of<DirectoryInfo?>("--workflows", "FOLDER",
        "Workflow definitions that replace the shipped ones with their ids, or are added.");

    private static readonly Option<int> Seed = CommonOptions.Of("--seed", "N", "The seed of the first history.", _ => 1);
    private static readonly Option<int> Seeds = CommonOptions.Of("--seeds", "COUNT", "How many histories are played.", _ => 1);
    private static readonly Option<int> Days = CommonOptions.Of("--days", "N", "How long the cluster lives.", _ => 400);

    public static Command Create() => CommonOptions.Create("simulate",
        "Play a cluster's life with seeded faults on a virtual clock, and check Masterplan's promises. Needs no account.",
        Spec, Workflows, Seed, Seeds, Days).Running(RunAsync);

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var (first, count, days) = (parsed.GetValue(Seed), parsed.GetValue(Seeds), parsed.GetValue(Days));
        CheckNumbers(first, count, days);
        var trials = ReadTrials();
        var spec = parsed.GetValue(Spec) is { } file ? ReadSpec(file) : null;
        var report = new SimulationReport(parsed, days, seed => Replay(parsed, seed));
        var root = RootCommandFactory.Create();
        var workflows = parsed.GetValue(Workflows) is { } folder ? UserWorkflows.Read(folder) : [];
        var setup = new SimulationSetup((arguments, token) => CommandRunner.RunAsync(root, arguments, token), workflows)
        {
            Report = report.Line, CancellationToken = cancellationToken,
        };
        foreach (var seed in Enumerable.Range(first, count))
        {
            var outcome = await SingleThread.RunAsync(() => Life.PlayAsync(History.Of(seed, days, spec), setup));
            report.Played(outcome);
            if (outcome.Violation is not null)
                report.Violated(outcome, await SingleThread.RunAsync(() => Shrinker.ShrinkAsync(outcome, setup, trials)));
        }

        return report.End();
    }

    private static void CheckNumbers(int seed, int seeds, int days)
    {
        (Option Option, int Value, int Least, int Most)[] numbers =
            [(Seed, seed, 0, int.MaxValue - MostSeeds), (Seeds, seeds, 1, MostSeeds), (Days, days, 1, MostDays)];
        List<ConfigurationFault> faults =
        [
            .. from number in numbers
               where number.Value < number.Least || number.Value > number.Most
               select new ConfigurationFault(number.Option.Name, $"{number.Value} is not possible; use {number.Least} to {number.Most}."),
        ];
        if (faults.Count > 0)
            throw new ConfigurationException("The simulation", faults);
    }

    private static int ReadTrials() => Settings.Read(TrialsSetting) switch
    {
        null => UsualTrials,
        var text when int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var trials) => trials,
        var text => throw new ConfigurationException($"The setting {TrialsSetting}", "", $"'{text}' is not a number such as 0 or 30."),
    };

    private static ClusterSpec ReadSpec(FileInfo file)
    {
        var notes = new List<string>();
        var spec = SimulatedSpecs.Adapt(SimulatedSpecs.Read(SpecCommand.ReadFile(file)), notes);
        notes.ForEach(note => Console.Error.WriteLine($"masterplan: {note}"));
        return spec;
    }

    private static string Replay(ParseResult parsed, int seed)
    {
        var spec = parsed.GetValue(Spec) is { } file ? $" --spec {CalledName.Quote(file.ToString())}" : "";
        var workflows = parsed.GetValue(Workflows) is { } folder ? $" --workflows {CalledName.Quote(folder.ToString())}" : "";
        return $"masterplan simulate{spec}{workflows} --seed {seed} --days {parsed.GetValue(Days)}";
    }
}
