using Masterplan.Activities.Records;
using Masterplan.Host.Clusters.Plans;
using Masterplan.Host.Simulation.Actors;
using Masterplan.Rehearsal.Kubernetes.Objects;

namespace Masterplan.Host.Simulation.Checks;

/// <summary>
/// Compares the dry run of a command with the changes of its run, if nothing else has happened in between.
/// </summary>
internal sealed class Plans
{
    private readonly Scene _scene;
    private readonly Dictionary<string, Planned> _running = new(StringComparer.Ordinal);
    private readonly List<Planned> _ended = [];

    public Plans(Scene scene)
    {
        _scene = scene;
        scene.Terminal.Accepted += Begin;
        scene.Runs.Stopped += End;
        scene.Host.Lost += _running.Clear;
        scene.Host.Lost += _ended.Clear;
    }

    public int Compared { get; private set; }

    public async Task CheckAsync()
    {
        if (!_scene.Host.IsRunning)
            return;

        var log = _scene.Host.Services.GetRequiredService<ChangeLog>();
        foreach (var planned in _ended.ToList())
        {
            var recorded = new List<Change>();
            foreach (var run in planned.Runs)
                recorded.AddRange(await log.ReadAsync(run));

            Compared++;
            if (Difference(planned, recorded) is { } difference)
                _scene.Break(Promise.Plan, $"{planned.Typed} has succeeded, but {difference}");
        }

        _ended.Clear();
    }

    private static string? Difference(Planned planned, List<Change> recorded)
    {
        if (planned.Typed.Plan is not { Obstacles: [] } plan)
        {
            var reason = planned.Typed.Plan?.Obstacles[0] ?? planned.Typed.DryRun!.Refusal;
            return $"its dry run has failed: {reason}";
        }

        var deleted = recorded.Find(change =>
            change.Data is { Verb: Verbs.Delete, Kind: Subjects.Instance, Name: var name }
            && planned.WellNodes.Contains(name));
        if (deleted is not null && plan.Losses is [])
            return $"its plan names no loss, despite this change: {deleted.What}";

        if (GapOf(planned, deleted) is { } gap && !plan.Effects.Any(effect => effect.Contains("API", StringComparison.Ordinal)))
            return $"its plan does not announce that the API fails {gap}.";

        // No plan can know whether a stopped master will boot, so it must say what happens otherwise.
        if (DeletedAfterItsStart(plan, recorded) is { } master)
        {
            var isAnnounced = plan.Warnings.Any(warning => warning.StartsWith($"If '{master}'", StringComparison.Ordinal));
            return isAnnounced ? null : $"its plan does not say that '{master}' may be replaced.";
        }

        // A run may change more in the places that its plan has not reached.
        if (plan.Unreached.Count > 0)
        {
            recorded = recorded.FindAll(change => IsReached(change.Data));
            plan = plan with { Steps = [.. plan.Steps.Where(step => IsReached(step.Data))] };
        }

        return PlanComparison.Differences(plan, WithoutLateSpares(plan, recorded), IsPassing).FirstOrDefault();

        bool IsReached(ChangeData change) => Subjects.ChangeKindOf(change.Kind) == ChangeKind.Api
            ? change is { Verb: Verbs.Create or Verbs.Delete, Kind: Subjects.Instance }
            : planned.WellNodes.Contains(change.Node ?? "");

        bool IsPassing(string pod) => plan.Steps.Any(step => step.SubjectName == pod)
            ? !planned.PodsAfter.Contains(pod)
            : !planned.PodsBefore.Contains(pod);
    }

    /// <summary>No plan can know whether the quota will have room later, so it must say what happens then.</summary>
    private static List<Change> WithoutLateSpares(RunPreview plan, List<Change> recorded)
    {
        if (!plan.Warnings.Any(warning => warning.StartsWith("More spare workers start", StringComparison.Ordinal)))
            return recorded;

        var late = InstancesOf(recorded.Select(change => change.Data), Verbs.Create)
            .Except(InstancesOf(plan.Steps.Select(step => step.Data), Verbs.Create))
            .Where(name => name.Contains("-spare", StringComparison.Ordinal))
            .ToList();
        return recorded.FindAll(change => !late.Exists(spare => change.What.Contains(spare, StringComparison.Ordinal)));
    }

    private static string? DeletedAfterItsStart(RunPreview plan, List<Change> recorded)
    {
        var started = InstancesOf(plan.Steps.Select(step => step.Data), Verbs.Start);
        var deleted = InstancesOf(recorded.Select(change => change.Data), Verbs.Delete);
        return plan.Workflow == WorkflowIds.Recovery ? started.Intersect(deleted).FirstOrDefault() : null;
    }

    private static IEnumerable<string> InstancesOf(IEnumerable<ChangeData> changes, string verb) =>
        changes.Where(change => change.Kind == Subjects.Instance && change.Verb == verb).Select(change => change.Name);

    /// <summary>When the tests on real Kubernetes lose requests to the API. Null if they lose none.</summary>
    private static string? GapOf(Planned planned, Change? deleted) => planned.Typed.Arguments[0] switch
    {
        WorkflowIds.MasterReplace when deleted is not null => "after the deletion of a running master",
        "restore" when planned.Typed.Plan is { Unreached: [] } => "during the restore",
        _ => null,
    };

    private void Begin(TypedCommand typed)
    {
        if (typed is not { Run: { } run, IsNewRun: true, DryRun: not null })
            return;
        if (typed.Plan is { NotPreviewed.Count: > 0 })
            return;

        // A fault that ends by itself may stop a dry run, and let the run pass.
        if (typed.Plan is not { Obstacles: [], Unreached: [] } && !_scene.Agenda.IsEmpty)
            return;

        var well = _scene.World.Nodes().Where(_scene.IsWell).Select(node => node.Name);
        _running[run] = new(typed, Disturbances() + 1, [run], [.. well], Pods());
    }

    private void End(WatchedRun run, string outcome)
    {
        if (run.Id != run.Root && outcome == "succeeded" && _running.TryGetValue(run.Root, out var apply))
        {
            apply.Runs.Add(run.Id);
            return;
        }

        var isAlone = _running.Remove(run.Id, out var planned) && _running.Count == 0;
        if (isAlone && outcome == "succeeded" && Disturbances() <= planned!.Disturbances)
            _ended.Add(planned with { PodsAfter = Pods() });

        // The changes of another run are in no plan.
        if (run.Workflow is not (WorkflowIds.ScheduledBackup or WorkflowIds.Drill))
            _running.Clear();
    }

    private HashSet<string> Pods() =>
    [
        .. from pod in _scene.World.Cluster?.Objects.List("pods") ?? []
           where pod.Text("status", "phase") == "Running" && !pod.IsEnding()
           select $"{pod.Text("metadata", "namespace")}/{pod.Name()}",
    ];

    private int Disturbances() =>
        _scene.Story.Lines.Count(line => line.IsEvent || line.Kind is "operator" or "crash");

    /// <summary>
    /// The disturbances include the command itself. The runs include the parts of an apply.
    /// </summary>
    private sealed record Planned(
        TypedCommand Typed,
        int Disturbances,
        List<string> Runs,
        HashSet<string> WellNodes,
        HashSet<string> PodsBefore)
    {
        public HashSet<string> PodsAfter { get; init; } = [];
    }
}
