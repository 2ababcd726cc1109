using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Setup;
using Masterplan.Rehearsal.Virtual;
using Masterplan.Server.Elsa.Definitions.Files;
using Masterplan.Simulator;
using Masterplan.Simulator.Aiming;

namespace Masterplan.Host.Commands;

internal static class SimulateCommand
{
    private const string Subject = "The simulation";
    private const string TrialsSetting = "MASTERPLAN_SHRINK_TRIALS";
    private const int UsualTrials = 12;
    private const int MostDays = 3_000;
    private const int MostSeeds = 100_000;

    private static readonly Option<FileInfo?> Spec = CommonOptions.Of<FileInfo?>("--spec", "FILE",
        "The cluster's spec, or - for standard input. Without it, the seed chooses one.");

    private static readonly Option<DirectoryInfo?> Workflows = CommonOptions.Of<DirectoryInfo?>(
        "--workflows", "FOLDER", "Workflow definitions that replace the shipped ones with their ids, or are added.");

    private static readonly Option<int> Seed =
        CommonOptions.Of("--seed", "N", "The seed of the first history.", _ => 1);

    private static readonly Option<int> Seeds =
        CommonOptions.Of("--seeds", "COUNT", "How many histories are played.", _ => 1);

    private static readonly Option<int> Days =
        CommonOptions.Days("How long the cluster lives.", standard: 400);

    public static Command Create() => CommonOptions.Create("simulate",
        "Play a cluster's life with seeded faults on a virtual clock, and check Masterplan's invariants. Needs no account.",
        Spec, Workflows, Seed, Seeds, Days).Running(RunAsync);

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        Platform.RequireLinux(takesServer: false);
        var input = await ReadInputAsync(parsed, cancellationToken);
        var days = parsed.GetValue(Days);
        var isTerminal = !Console.IsOutputRedirected && Settings.Variable("TERM") is not (null or "dumb");
        var report = new SimulationReport(parsed, days, seed => Replay(parsed, seed), isTerminal)
        {
            Workflows = input.Setup.Tally.Counts,
        };
        var setup = input.Setup with { Report = report.Line };
        foreach (var seed in Enumerable.Range(parsed.GetValue(Seed), parsed.GetValue(Seeds)))
        {
            try
            {
                if (seed == parsed.GetValue(Seed) && !await AimAsync(setup, seed, input.Spec, report))
                    break;
                await PlayAsync(History.Of(seed, days, input.Spec), setup, input.Trials, report);
            }
            catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
            {
                return report.Interrupted(seed);
            }
        }

        return report.End();
    }

    /// <summary>Returns whether the long lives follow.</summary>
    private static async Task<bool> AimAsync(
        SimulationSetup setup, int seed, ClusterSpec? spec, SimulationReport report)
    {
        if (setup.Workflows.Count == 0)
            return true;
        var aim = new Aim(setup with { Report = report.AimedLine }, seed, spec);
        if (await SingleThread.RunAsync(() => aim.PlayAsync(report.Aimed)) is { } broken)
            report.Violated(broken, broken);
        return report.HasPassed;
    }

    private static async Task PlayAsync(History history, SimulationSetup setup, int trials, SimulationReport report)
    {
        Outcome outcome;
        try
        {
            report.ShowProgress(history.Seed, day: 0);
            outcome = await SingleThread.RunAsync(() => Life.PlayAsync(history, setup));
        }
        finally
        {
            report.ClearProgress();
        }

        report.Played(outcome, shrinks: trials > 0);
        if (outcome.Violation is null)
            return;
        var shrunk = outcome;
        try
        {
            shrunk = await SingleThread.RunAsync(() => Shrinker.ShrinkAsync(outcome, setup, trials));
        }
        finally
        {
            // After Ctrl-C, the whole story is better than none.
            report.Violated(outcome, shrunk);
        }
    }

    /// <summary>Reports the faults of all options at once.</summary>
    private static async Task<Input> ReadInputAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var refusals = new Refusals();
        refusals.Check("", () => CheckNumbers(parsed));
        var trials = refusals.Read(TrialsSetting, ReadTrials);
        var spec = refusals.Read(Spec.Name, () => ReadSpec(parsed));
        var workflows = refusals.Read(Workflows.Name, () => ReadWorkflows(parsed)) ?? [];

        var root = RootCommandFactory.Create();
        CommandLine program = (arguments, token) => CommandRunner.RunAsync(root, arguments, token);
        var setup = new SimulationSetup(program, workflows) { CancellationToken = cancellationToken };
        // Only a host can check definitions. With good options, that of the first history does.
        if (refusals.HasAny && workflows.Count > 0)
        {
            var refusal = await SingleThread.RunAsync(() => Life.CheckWorkflowsAsync(setup));
            if (refusal is not null)
                refusals.Add(Workflows.Name, refusal);
        }

        refusals.ThrowIfAny();
        return new(spec, setup, trials);
    }

    private static void CheckNumbers(ParseResult parsed)
    {
        var faults = new List<ConfigurationFault>();
        Check(Seed, 0, int.MaxValue - MostSeeds);
        Check(Seeds, 1, MostSeeds);
        Check(Days, 1, MostDays);
        if (faults.Count > 0)
            throw new ConfigurationException(Subject, faults);

        void Check(Option<int> option, int least, int most)
        {
            var value = parsed.GetValue(option);
            if (value < least || value > most)
                faults.Add(new(option.Name, $"{value} is not possible; use {least} to {most}."));
        }
    }

    private static int ReadTrials()
    {
        if (Settings.Read(TrialsSetting) is not { } text)
            return UsualTrials;
        if (int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var trials))
            return trials;
        throw new ConfigurationException(
            $"The setting {TrialsSetting}", "", $"'{text}' is not a number such as 0 or 30.");
    }

    private static ClusterSpec? ReadSpec(ParseResult parsed)
    {
        if (parsed.GetValue(Spec) is not { } file)
            return null;
        var written = SimulatedSpecs.Read(SpecCommand.ReadFile(file));
        var notes = new List<string>();
        var spec = SimulatedSpecs.Adapt(written, notes);
        notes.ForEach(note => Console.Error.WriteLine($"masterplan: {note}"));
        return spec;
    }

    private static IReadOnlyList<WorkflowFile> ReadWorkflows(ParseResult parsed) =>
        parsed.GetValue(Workflows) is { } folder ? UserWorkflows.Read(folder) : [];

    private static string Replay(ParseResult parsed, int seed)
    {
        var command = Hints.Line("simulate");
        if (parsed.GetValue(Spec) is { } file)
            command += $" --spec {Hint.Quote(file.ToString())}";
        if (parsed.GetValue(Workflows) is { } folder)
            command += $" --workflows {Hint.Quote(folder.ToString())}";
        return $"{command} --seed {seed} --days {parsed.GetValue(Days)}";
    }

    private sealed record Input(ClusterSpec? Spec, SimulationSetup Setup, int Trials);

    /// <summary>
    /// A single refusal keeps its usual words. Of several, each fault begins with its option.
    /// </summary>
    private sealed class Refusals
    {
        private readonly List<(string Option, ConfigurationException Refusal)> _all = [];

        public bool HasAny => _all.Count > 0;

        public void Add(string option, ConfigurationException refusal) => _all.Add((option, refusal));

        public void Check(string option, Action check)
        {
            try
            {
                check();
            }
            catch (ConfigurationException refusal)
            {
                Add(option, refusal);
            }
        }

        public T? Read<T>(string option, Func<T> read)
        {
            var value = default(T);
            Check(option, () => value = read());
            return value;
        }

        public void ThrowIfAny()
        {
            if (_all is [var only])
                throw only.Refusal;
            var faults =
                from one in _all
                from fault in one.Refusal.Faults
                select new ConfigurationFault(one.Option, $"{fault}");
            if (HasAny)
                throw new ConfigurationException(Subject, [.. faults]);
        }
    }
}
