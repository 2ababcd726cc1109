using Masterplan.Activities.Health;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Health.Traffic;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Nodes.Drains;
using Masterplan.Activities.Nodes.Reboots;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Activities.Safeguards.Gates;

/// <summary>One attempt to pass a gate: the changed nodes, then the cluster's services, then the user's checks.</summary>
/// <param name="scope">That of the step, which keeps the state between attempts.</param>
/// <param name="nodes">Empty for the whole cluster.</param>
/// <param name="isTrial">The change is taken back if it fails, or cannot be proven.</param>
internal sealed class GateLook(ClusterScope scope, IReadOnlyList<string> nodes, bool isTrial = false)
{
    private const int MostNamed = 3;
    private const SnapshotParts OfNodes = SnapshotParts.Nodes | SnapshotParts.Machines | SnapshotParts.Traffic;

    private static readonly TimeSpan ShortestPause = TimeSpan.FromMilliseconds(400);
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(15);

    private GateState _state = GateState.Of(scope.Context);

    private string Subject => nodes switch
    {
        [] => $"Cluster '{scope.Cluster}'",
        [var only] => $"Node '{only}'",
        _ => $"A group of {nodes.Count} nodes",
    };

    private Tolerance Left => _state.Left(
        DurableActivity.Spent(scope.Context), scope.Plan.Spec.Health.ToleranceSeconds, nodes.Count, isTrial);

    public async Task<Progress> JudgeAsync()
    {
        var baseline = await Baseline.FindAsync(scope) ?? new(scope.Cluster, []);
        var hasChecks = baseline.HasPassingCheck(scope.Plan.Spec);
        if (!_state.IsAtChecks)
        {
            var tested = await TestAsync(baseline);
            var problems = tested.Problems;

            // A service or a check may need the pods that wait for this node.
            var mayNeedPods = hasChecks || problems.Count > 0;
            var nodesAreSound = problems.TrueForAll(problem => problem is { Node: null, IsFalse: true });
            if (mayNeedPods && nodesAreSound)
                await UncordonAsync();
            if (!tested.Passes)
                return await ObjectAsync(tested);

            _state = new() { IsAtChecks = true };
        }

        if (!hasChecks)
            return Pass();

        var names = string.Join(' ', nodes);
        if (await JobChecks.RunAsync(scope, $"{names} {_state.Looks}", _state.ForJobs) is not { } jobs)
            return Wait(_state with { ForJobs = _state.ForJobs + JobChecks.Pause }, JobChecks.Waiting, JobChecks.Pause);

        var snapshot = await new ClusterObserver(scope).TakeAsync(SnapshotParts.Nodes | SnapshotParts.Checks);
        var checks = Conditions.Of(snapshot with { Jobs = jobs })
            .Where(condition => condition.Kind == ConditionKind.Check)
            .ToList();
        var expectation = Expectation.Of(checks, baseline, Left);
        return expectation.Passes ? Pass() : await ObjectAsync(expectation);
    }

    /// <summary>An add-on whose pods are starting is unknown, so the gate waits for it.</summary>
    private static bool Counts(Condition condition) => condition.Kind switch
    {
        ConditionKind.Resource or ConditionKind.Workload => false,
        ConditionKind.Care => condition.IsUnknown,
        _ => condition.IsFinding || condition.IsFalse,
    };

    private async Task<Expectation> TestAsync(Baseline baseline)
    {
        // The first seconds of a new pod need no explanation.
        var starting = await RenewPodsAsync(baseline);
        if (starting.Count > 0 && Since(_state.WaitingSince) < GateState.ForTrial / 2)
            return Expectation.Of(starting, baseline: null, Left);

        var parts = nodes.Count == 0 ? OfNodes | SnapshotParts.Workloads : OfNodes;
        var snapshot = await ObserveAsync(parts);
        var conditions = Conditions.Of(snapshot);
        var unproven = Baseline.Unproven(nodes, conditions);
        var found = conditions.Where(Counts).ToLookup(IsTested);
        var others = found[false].Where(condition => Baseline.CutsOff(condition) && !baseline.Explains(condition));

        var newer = Expectation.Of(found[true], baseline, Left with { Unproven = unproven });

        // No older fault excuses a new pod that does not start.
        var expectation = Expectation.Of([.. newer.Problems, .. starting], baseline: null, Left);
        if (!expectation.Passes)
            return expectation;

        // The fault of a neighbour is not one of this change, but the next drain must know it.
        await Baseline.AcceptAsync(scope, [.. others]);
        var remaining = found[true]
            .Where(condition => condition.IsFinding)
            .Where(condition => condition.Node is not null || nodes.Count == 0);
        foreach (var old in remaining)
            scope.Warn($"This problem is older than the run, and remains: {old.Text}");
        foreach (var node in unproven)
            scope.Warn($"The gate saw no traffic on '{node}', so the change is not proven there.");

        return expectation;

        bool IsTested(Condition condition) => nodes.Count == 0 || condition.Node is null || nodes.Contains(condition.Node);
    }

    /// <summary>Only the cloud knows whether a silent machine is stopped or deleted.</summary>
    private async Task<ClusterSnapshot> ObserveAsync(SnapshotParts parts)
    {
        var observer = new ClusterObserver(scope) { Focus = nodes };
        var snapshot = await observer.TakeAsync(parts);
        var isAnySilent = snapshot.Built.Any(node => snapshot.IsSilent(node.Name));
        return isAnySilent ? await observer.TakeAsync(SnapshotParts.Cloud, snapshot) : snapshot;
    }

    /// <summary>A new pod needs the controllers, admission, the scheduler, the kubelet and the CNI.</summary>
    private async Task<List<Condition>> RenewPodsAsync(Baseline baseline)
    {
        if (nodes.Count == 0 || await scope.FindApiServerAsync() is not { } api)
            return [];

        var starting = new List<Condition>();
        foreach (var node in nodes)
        {
            var pod = TrafficParts.Subject(TrafficParts.Cni, node);
            var isHopeless = baseline.Problems.Any(problem =>
                problem is { IsFalse: true, Part: TrafficParts.Cni } && problem.Node == node);
            if (!isHopeless && await ProbePods.RenewAsync(scope, api, node) is { } why)
                starting.Add(pod.Fails("A new pod does not start", $"{why.TrimEnd('.')}."));
        }

        return starting;
    }

    private async Task UncordonAsync()
    {
        foreach (var node in nodes)
            await UncordonNode.UncordonAsync(scope, node, onlyOwn: true);
    }

    private async Task<Progress> ObjectAsync(Expectation expectation)
    {
        var problems = expectation.Problems;
        var now = DurableActivity.Spent(scope.Context);
        var state = _state with
        {
            Looks = _state.Looks + 1,
            ForJobs = TimeSpan.Zero,
            WaitingSince = _state.WaitingSince ?? now,
            FailingSince = expectation.Faults.Count > 0 ? _state.FailingSince ?? now : null,
            Problems = problems,
        };

        // A person may cancel the run before the gate's verdict.
        var causes = Expectation.Describe(problems, MostNamed);
        if (nodes is [var node] && Since(state.FailingSince) > GateState.ForTrial)
            await UpdateTrial.JudgeAsync(scope, scope.Run, node, causes);

        if (expectation.Fails || expectation.IsHopeless)
        {
            state.Store(scope.Context);
            if (isTrial)
                return Progress.No(new(IMayFail.Port, causes));

            var findings = Expectation.Describe(problems, MostNamed, withAdvice: true);
            var failure = $"{Subject} did not pass the gate. {findings}";
            return Progress.No(new(IMayFail.Port, failure) { Loss = expectation.Loss });
        }

        var pause = Math.Clamp(Since(state.WaitingSince).Ticks / 3, ShortestPause.Ticks, LongestPause.Ticks);
        var waiting = Wait(state, $"{Subject} waits at the gate. {causes.TrimEnd('.')}", TimeSpan.FromTicks(pause));
        return waiting with { Cause = expectation.Loss ?? (Cause)new Cause.GateFails() };
    }

    private TimeSpan Since(TimeSpan? moment) => DurableActivity.Spent(scope.Context) - moment ?? TimeSpan.Zero;

    private Progress Wait(GateState state, string waiting, TimeSpan pause)
    {
        state.Store(scope.Context);
        return Progress.NotYet(waiting, pause);
    }

    /// <summary>The same step may test further nodes.</summary>
    private Progress Pass()
    {
        new GateState().Store(scope.Context);
        return Progress.Done;
    }
}
