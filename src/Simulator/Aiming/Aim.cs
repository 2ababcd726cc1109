using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Workflows;
using Masterplan.Runtime.Definitions;
using Masterplan.Server.Elsa.Definitions.Files;

namespace Masterplan.Simulator.Aiming;

/// <summary>Plays short histories in which the given workflows have work, and strikes their runs.</summary>
internal sealed class Aim(SimulationSetup setup, int seed, ClusterSpec? given)
{
    private const string SmallSpec = """
        workers: {count: 2}
        addOns: {metricsServer: false, ingress: none, volumes: false, networkPolicies: false}
        """;

    private readonly HashSet<string> _tested = [];
    private readonly List<(int Masters, Sweep Sweep)> _sweeps = [];

    public int SweptPairs => _sweeps.Sum(one => one.Sweep.Played.Count);

    /// <summary>Ends with the first history that breaks a promise, and returns it.</summary>
    public async Task<Outcome?> PlayAsync(Action<Exercise, Outcome> report)
    {
        foreach (var exercise in await ChooseAsync())
        {
            if (exercise.IsLastResort && exercise.Workflows.All(IsProven))
                continue;
            var cases = CasesOf(exercise);
            var outcome = await PlayAsync(exercise, [Hazard.None, .. exercise.Hazards, .. cases, SweepOf(exercise), HostHazards.Crashes]);
            report(exercise, outcome);
            if (outcome.Violation is not null)
                return outcome;
        }

        return null;
    }

    /// <summary>The story is that of the last trial.</summary>
    public async Task<Outcome> PlayAsync(Exercise exercise, IReadOnlyList<Hazard> hazards)
    {
        var history = HistoryOf(exercise);
        var due = new Queue<Hazard>(hazards);
        var played = new List<PlannedEvent>();
        var course = new Course();
        var firstLine = 0;
        Outcome outcome;
        do
        {
            outcome = await Life.PlayAsync(history, setup, PlayTrialsAsync);
            played.AddRange(outcome.Played);
        }
        while (outcome.Violation is null && IsAnyDue());
        return outcome with { Story = [.. outcome.Story.Skip(firstLine)], Played = played };

        bool IsAnyDue() =>
            due.TryPeek(out var next) && (next != HostHazards.Crashes || HostHazards.IsDue(setup.Tally));

        async Task PlayTrialsAsync(Life life)
        {
            firstLine = 0;
            if (exercise.NeedsCluster)
                await BuildAsync(life);
            do
            {
                firstLine = life.Scene.Story.Lines.Count;
                await new Trial(life, exercise, course).PlayAsync(due.Peek());
                if (!due.Peek().Repeats())
                    due.Dequeue();
            }
            while (exercise.IsRepeatable && IsAnyDue());
        }
    }

    /// <summary>Leaves out the pairs that an earlier exercise with as many masters has played.</summary>
    public Hazard SweepOf(Exercise exercise)
    {
        var played = _sweeps.Where(one => one.Masters == exercise.Masters).SelectMany(one => one.Sweep.Played).ToHashSet();
        var sweep = new Sweep(pair => exercise.RepeatsPairs || !played.Contains(pair));
        _sweeps.Add((exercise.Masters, sweep));
        return sweep.Hazard;
    }

    public History HistoryOf(Exercise exercise)
    {
        var spec = exercise.Adjust(Opened(given ?? SimulatedSpecs.Read(SmallSpec), exercise.Masters));
        return History.Of(seed, days: 1, spec).Keeping(new HashSet<PlannedEvent>());
    }

    private static async Task BuildAsync(Life life)
    {
        var building = new Exercise("a cluster", [], Exercises.Bootstrap.StartAsync);
        if (life.Scene.Setup.Prepared is null)
            await new Trial(life, building, new()).PlayAsync(Hazard.None);
        life.Scene.Workloads.Install(new(life.Scene.History.Seed));
        life.Scene.Workloads.PutPodOnEachNode();
        await life.Pacer.FinishWorkAsync();
    }

    private bool IsProven(string workflow) =>
        setup.Tally.Find(workflow)!.Ran > 0 && setup.Tally.Given.First(file => file.Id == workflow).Canned.Cases.Count == 0;

    /// <summary>A workflow's cases are played in its first exercise. Throws if they name a node that its cluster lacks.</summary>
    private List<Hazard> CasesOf(Exercise exercise)
    {
        var files = setup.Tally.Given.Where(file => exercise.Workflows.Contains(file.Id) && _tested.Add(file.Id)).ToList();
        var faults = new List<ConfigurationFault>();
        foreach (var file in files)
            setup.Workflows.First(one => one.Name == file.Name).Results?.Read(file.Document, faults, new(HistoryOf(exercise).Spec));
        if (faults.Count > 0)
            throw new ConfigurationException("The option --workflows", faults);

        return [.. files.SelectMany(CannedTrial.HazardsOf)];
    }

    /// <summary>A folder may hold all workflows with one edit, so the edited ones come first.</summary>
    private async Task<List<Exercise>> ChooseAsync()
    {
        var release = Release.OfProgram();
        var edited = new HashSet<string>(StringComparer.Ordinal);
        await Life.PlayAsync(HistoryOf(Exercises.Bootstrap), setup, life =>
        {
            var form = new StableForm(life.Scene.Host.Services.GetRequiredService<IActivityRegistry>());
            foreach (var file in setup.Tally.Given)
            {
                if (release.Find(file.Id) is not { } old || form.Of(old.Document) != form.Of(file.Document))
                    edited.Add(file.Id);
            }

            return Task.CompletedTask;
        });

        var own = setup.Tally.Given
            .Where(file => release.Find(file.Id) is null)
            .Select(file => new OwnWorkflow(file, given).ExerciseAmong(setup.Tally.Given));
        var chosen = Exercises.All
            .Where(exercise => exercise.Workflows.Any(id => setup.Tally.Find(id) is not null))
            .Concat(own)
            .OrderBy(exercise => exercise.IsLastResort)
            .ThenByDescending(exercise => edited.Overlaps(exercise.Workflows));
        return [.. chosen];
    }

    /// <summary>Removes from a spec whatever would keep a workflow from its work.</summary>
    private static ClusterSpec Opened(ClusterSpec spec, int masters) => spec with
    {
        Protected = false,
        Triggers = [],
        Hooks = [],
        Masters = spec.Masters with { Count = masters },
        Workers = spec.Workers with { Count = Math.Clamp(spec.Workers.Count, 2, 3), Autoscale = new() },
        OperatingSystem = spec.OperatingSystem with { Pinned = false },
        Kubernetes = spec.Kubernetes with { AutoUpgrade = KubernetesSpec.Off },
        Maintenance = new() { MaxSurge = 0, MaxUnavailable = 1 },
        Repair = new() { Enabled = true },
        Health = spec.Health with { WatchMinutes = 5 },
        Backup = new() { Bucket = "backups" },
    };
}
