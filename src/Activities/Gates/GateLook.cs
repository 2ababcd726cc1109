using Masterplan.Activities.Health;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Health.Traffic;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Drain;
using Masterplan.Activities.Reboots;
using Masterplan.Activities.Records;
using Masterplan.Activities.Scopes;
using Masterplan.Activities.Steps;

namespace Masterplan.Activities.Gates;

/// <summary>One attempt to pass a gate: the changed nodes, then the cluster's services, then the user's checks.</summary>
/// <param name="scope">That of the step, which keeps the state between attempts.</param>
/// <param name="nodes">Empty for the whole cluster.</param>
/// <param name="isTrial">The change is taken back if it fails, or cannot be proven.</param>
internal sealed class GateLook(ClusterScope scope, IReadOnlyList<string> nodes, bool isTrial = false)
{
    private const int MostNamed = 3;
    private const SnapshotParts OfNodes = SnapshotParts.Nodes | SnapshotParts.Machines | SnapshotParts.Traffic;

    /// <summary>The pods of a node on trial are suffering, and nothing on it is still starting.</summary>
    private static readonly TimeSpan ForTrial = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan ForNode = TimeSpan.FromMinutes(2);

    /// <summary>New add-ons have to pull their images.</summary>
    private static readonly TimeSpan ForCluster = TimeSpan.FromMinutes(5);

    private static readonly TimeSpan ShortestPause = TimeSpan.FromMilliseconds(400);
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(15);

    private GateState _state = GateState.Of(scope.Context);

    private string Subject => nodes switch
    {
        [] => $"Cluster '{scope.Cluster}'",
        [var only] => $"Node '{only}'",
        _ => $"A group of {nodes.Count} nodes",
    };

    public async Task<GateVerdict> JudgeAsync()
    {
        var baseline = await Baseline.FindAsync(scope) ?? new(scope.Cluster, []);
        var hasChecks = baseline.HasPassingCheck(scope.Plan.Spec);
        if (!_state.IsAtChecks)
        {
            var problems = await TestAsync(baseline);

            // A service or a check may need the pods that wait for this node.
            var mayNeedPods = hasChecks || problems.Count > 0;
            var nodesAreSound = problems.TrueForAll(problem => problem is { Node: null, IsFalse: true });
            if (mayNeedPods && nodesAreSound)
                await UncordonAsync();
            if (problems.Count > 0)
                return await ObjectAsync(problems);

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
        var failed = checks.FindAll(check => !check.IsTrue && !baseline.Explains(check));
        return failed.Count == 0 ? Pass() : await ObjectAsync(failed);
    }

    /// <summary>An add-on whose pods are starting is unknown, so the gate waits for it.</summary>
    private static bool Counts(Condition condition) => condition.Kind switch
    {
        ConditionKind.Resource or ConditionKind.Workload => false,
        ConditionKind.Care => condition.IsUnknown,
        _ => condition.IsFinding || condition.IsFalse,
    };

    private static string Describe(List<Condition> problems, Func<Condition, string> text)
    {
        var named = string.Join(' ', problems.Take(MostNamed).Select(text));
        return problems.Count > MostNamed ? $"{named} There are {problems.Count} problems in all." : named;
    }

    private async Task<List<Condition>> TestAsync(Baseline baseline)
    {
        // The first seconds of a new pod need no explanation.
        var starting = await RenewPodsAsync(baseline);
        if (starting.Count > 0 && Since(_state.WaitingSince) < ForTrial / 2)
            return starting;

        var parts = nodes.Count == 0 ? OfNodes | SnapshotParts.Workloads : OfNodes;
        var snapshot = await new ClusterObserver(scope) { Focus = nodes }.TakeAsync(parts);
        var conditions = Conditions.Of(snapshot);
        var unproven = Baseline.Unproven(nodes, conditions);
        var found = conditions.Where(Counts).ToLookup(IsTested);
        var others = found[false].Where(condition => Baseline.CutsOff(condition) && !baseline.Explains(condition));

        var problems = found[true].Where(condition => !baseline.Excuses(condition, unproven)).ToList();
        problems.AddRange(starting);
        if (problems.Count > 0)
            return problems;

        // The fault of a neighbour is not one of this change, but the next drain must know it.
        await Baseline.AcceptAsync(scope, [.. others]);
        var remaining = found[true]
            .Where(condition => condition.IsFinding)
            .Where(condition => condition.Node is not null || nodes.Count == 0);
        foreach (var old in remaining)
            scope.Warn($"This problem is older than the run, and remains: {old.Text}");
        foreach (var node in unproven)
            scope.Warn($"The gate saw no traffic on '{node}', so the change is not proven there.");

        return [];

        bool IsTested(Condition condition) => nodes.Count == 0 || condition.Node is null || nodes.Contains(condition.Node);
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

    private async Task<GateVerdict> ObjectAsync(List<Condition> problems)
    {
        // A node that is away, or a part that cannot be read, proves nothing. The step's deadline ends that wait.
        // A test that does not work stops the change as a fault does, because waiting would not repair it.
        var isEvidence = !problems.Exists(problem => problem.IsOfFailedNode)
            && problems.Exists(problem => problem.IsFalse || problem.IsUntestable || problem.Kind == ConditionKind.Check);
        var now = DurableActivity.Spent(scope.Context);
        var state = _state with
        {
            Looks = _state.Looks + 1,
            ForJobs = TimeSpan.Zero,
            WaitingSince = _state.WaitingSince ?? now,
            FailingSince = isEvidence ? _state.FailingSince ?? now : null,
            Problems = problems,
        };

        // A person may cancel the run before the gate's verdict.
        var causes = Describe(problems, problem => problem.Cause);
        if (nodes is [var node] && Since(state.FailingSince) > ForTrial)
            await UpdateTrial.JudgeAsync(scope, scope.Run, node, causes);

        var isUnproven = isTrial && !isEvidence && Since(state.WaitingSince) >= ForCluster;
        if (Since(state.FailingSince) >= Tolerance(problems) || isUnproven)
        {
            state.Store(scope.Context);
            if (isTrial)
                return new(Failure: causes);

            var findings = Describe(problems, problem => problem.Text);
            return new(Failure: $"{Subject} did not pass the gate. {findings}");
        }

        var pause = Math.Clamp(Since(state.WaitingSince).Ticks / 3, ShortestPause.Ticks, LongestPause.Ticks);
        return Wait(state, $"{Subject} waits at the gate. {causes.TrimEnd('.')}", TimeSpan.FromTicks(pause));
    }

    private TimeSpan Tolerance(List<Condition> problems)
    {
        if (isTrial && problems.Exists(problem => Baseline.CutsOff(problem) && problem.Part != TrafficParts.Cni))
            return ForTrial;

        var least = nodes.Count == 0 ? ForCluster : ForNode;
        return TimeSpan.FromSeconds(Math.Max(least.TotalSeconds, scope.Plan.Spec.Health.ToleranceSeconds));
    }

    private TimeSpan Since(TimeSpan? moment) => DurableActivity.Spent(scope.Context) - moment ?? TimeSpan.Zero;

    private GateVerdict Wait(GateState state, string waiting, TimeSpan pause)
    {
        state.Store(scope.Context);
        return new(Progress.NotYet(waiting, pause));
    }

    /// <summary>The same step may test further nodes.</summary>
    private GateVerdict Pass()
    {
        new GateState().Store(scope.Context);
        return new();
    }
}
