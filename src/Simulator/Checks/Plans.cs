using Masterplan.Activities.Clusters.Records;
using Masterplan.Operations.Plans;
using Masterplan.Rehearsal.Kubernetes.Objects;
using Masterplan.Simulator.Actors;

namespace Masterplan.Simulator.Checks;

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

    private string? Difference(Planned planned, List<Change> recorded)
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

        if (deleted is not null && !planned.Typed.HasConsent && !deleted.Data.Name.Contains("-spare", StringComparison.Ordinal))
            _scene.Break(Promise.Data, $"{planned.Typed} has made this change without a yes: {deleted.What}");

        if (GapOf(planned, deleted) is { } gap && !plan.Effects.Any(effect => effect.Contains("API", StringComparison.Ordinal)))
            return $"its plan does not announce that the API fails {gap}.";

        var replaced = DeletedAfterTheirStart(plan, recorded);
        if (replaced.Find(master => !Warns(plan, $"If '{master}'")) is { } unannounced)
            return $"its plan does not say that '{unannounced}' may be replaced.";

        return DifferenceInChanges(planned, plan, WithoutLateSpares(plan, recorded), replaced);
    }

    private string? DifferenceInChanges(Planned planned, RunPreview plan, List<Change> recorded, List<string> replaced)
    {
        if (planned.FailingNodes.Count > 0)
            Keep(Excuse.FailingWorker, change => !IsCordonOf(planned.FailingNodes, change));
        if (replaced.Count > 0)
            Keep(Excuse.StoppedMaster, change => IsOfOtherMachine(change, replaced));
        if (plan.Unreached.Count > 0)
            Keep(Excuse.UnreachedPlace, IsReached);
        if (recorded.Exists(change => SpreadsWaitingPods(planned, change.Data)))
            Keep(Excuse.MovedPods, change => !SpreadsWaitingPods(planned, change));

        return PlanComparison.Differences(plan, recorded, IsPassing, _scene.Excuses).FirstOrDefault();

        void Keep(Excuse excuse, Func<ChangeData, bool> isCompared)
        {
            var before = PlanComparison.Differences(plan, recorded, IsPassing).Count();
            recorded = recorded.FindAll(change => isCompared(change.Data));
            plan = plan with { Steps = [.. plan.Steps.Where(step => isCompared(step.Data))] };
            _scene.Excuses.Allow(excuse, PlanComparison.Differences(plan, recorded, IsPassing).Count() < before);
        }

        bool IsReached(ChangeData change) => Subjects.ChangeKindOf(change.Kind) == ChangeKind.Api
            ? change is { Verb: Verbs.Create or Verbs.Delete, Kind: Subjects.Instance }
            : planned.WellNodes.Contains(change.Node ?? "");

        bool IsPassing(string pod) => plan.Steps.Any(step => step.SubjectName == pod)
            ? !planned.PodsAfter.Contains(pod)
            : !planned.PodsBefore.Contains(pod);
    }

    /// <summary>Replicas that wait for a node all start on the first worker that is ready, unless a second one is ready in time.</summary>
    private static bool SpreadsWaitingPods(Planned planned, ChangeData change) =>
        change is { Verb: Verbs.Evict, Kind: Subjects.AddOn }
        && !planned.PodsBefore.Any(pod => pod.Contains($"/{change.Name}-", StringComparison.Ordinal));

    private static bool IsOfOtherMachine(ChangeData change, List<string> replaced) =>
        (change.Kind == Subjects.Instance || change.Verb == Verbs.Reboot) && !replaced.Contains(change.Name);

    private static bool IsCordonOf(List<string> nodes, ChangeData change) =>
        change.Verb is Verbs.Cordon or Verbs.Uncordon && nodes.Contains(change.Name);

    private static bool Warns(RunPreview plan, string start) =>
        plan.Warnings.Any(warning => warning.StartsWith(start, StringComparison.Ordinal));

    private List<Change> WithoutLateSpares(RunPreview plan, List<Change> recorded)
    {
        if (!Warns(plan, "More surge nodes start"))
            return recorded;

        var late = InstancesOf(recorded.Select(change => change.Data), Verbs.Create)
            .Except(InstancesOf(plan.Steps.Select(step => step.Data), Verbs.Create))
            .Where(name => name.Contains("-spare", StringComparison.Ordinal))
            .ToList();
        _scene.Excuses.Allow(Excuse.LateSpares, late.Count > 0);
        return recorded.FindAll(change => !late.Exists(spare => change.What.Contains(spare, StringComparison.Ordinal)));
    }

    private static List<string> DeletedAfterTheirStart(RunPreview plan, List<Change> recorded)
    {
        var started = InstancesOf(plan.Steps.Select(step => step.Data), Verbs.Start);
        var deleted = InstancesOf(recorded.Select(change => change.Data), Verbs.Delete);
        return plan.Workflow == WorkflowIds.Recovery ? [.. started.Intersect(deleted)] : [];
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

        if (typed.Plan is not { Obstacles: [], Unreached: [] } && _scene.Excuses.Allow(Excuse.PassingObstacle, !_scene.Agenda.IsEmpty))
            return;

        var well = _scene.World.Nodes().Where(_scene.IsWell).Select(node => node.Name);
        var failing = _scene.Injuries.Open.Where(injury => _scene.Now - injury.Value < Injuries.Fresh).ToDictionary();
        _running[run] = new(typed, Disturbances() + 1, [run], [.. well], Pods()) { FailingNodes = [.. failing.Keys] };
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

        /// <summary>The nodes that had failed shortly before the plan.</summary>
        public List<string> FailingNodes { get; init; } = [];
    }
}
