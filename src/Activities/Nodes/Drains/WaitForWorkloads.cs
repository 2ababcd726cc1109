using System.ComponentModel;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Workloads;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Activities.Nodes.Drains;

[Browsable(false)]
[Activity("Masterplan", "Nodes",
    "Waits until the workloads that left the current node are as available as before its drain.",
    DisplayName = "Wait for workloads")]
public sealed class WaitForWorkloads : ClusterActivity, IUnplanned, ISafeguard
{
    private static readonly TimeSpan ShortestPause = TimeSpan.FromMilliseconds(400);
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(15);

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var node = Turn.NodeOf(scope.Context);
        var moved = await MovedWorkloads.ReadAsync(scope);
        var moves =
            moved.Moves.Where(move => move.Node == node || move.Node == $"{scope.Cluster}-{node}").ToList();
        if (moves.Count == 0)
            return Progress.Skipped;

        var api = await scope.AnyApiServerAsync();
        var shortfalls = new List<Shortfall>();
        foreach (var move in moves)
        {
            if (await ShortfallAsync(scope, api, moved, move) is { } shortfall)
                shortfalls.Add(shortfall);
        }

        var awaited = shortfalls.ConvertAll(shortfall => shortfall.Workload);
        AwaitedWorkloads.Note(scope, awaited);
        if (!await TryEndAsync(scope, moved, [.. moves.ExceptBy(awaited, move => move.Workload)]))
            return Progress.NotYet("Another turn has just ended", TimeSpan.Zero);

        return shortfalls.Count == 0 ? Progress.Done : await WaitAsync(scope, node!, shortfalls);
    }

    private static async Task<Shortfall?> ShortfallAsync(
        ClusterScope scope, KubernetesApi api, MovedWorkloads moved, Move move)
    {
        var token = scope.CancellationToken;
        if (await LiveReplicas.FindAsync(api, move.Workload, token) is not { } replicas)
            return null;

        // Only the pods show a crash loop, whose moments of readiness a later look might hit.
        var expected = moved.Expected(move, replicas.Desired);
        if (replicas.Available >= expected && Spent(scope.Context) == TimeSpan.Zero)
            return null;

        replicas = await replicas.WithPodsAsync(api, scope.Clock.GetUnshiftedNow(), token);
        var available = replicas.Serving;
        if (available >= expected)
            return null;

        var (cause, isOverdue) = await AwaitedWorkloads.ExplainAsync(scope, api, replicas);
        var text = $"{move.Workload} has {available} of {replicas.Desired} pods available ({cause})";
        var lacksRoom = replicas.LacksOnlyRoom || available + replicas.Unscheduled >= expected;
        if (!lacksRoom || await IsBackAsync(api, move, token))
            return new(move.Workload, text, isOverdue);

        scope.Warn($"{text}. The run does not wait for pods that have lost their place with '{move.Node}'.");
        return null;
    }

    /// <summary>
    /// The plan names the pods that need a deleted machine, or a node that a person has cordoned.
    /// </summary>
    private static async Task<bool> IsBackAsync(KubernetesApi api, Move move, CancellationToken token) =>
        !move.IsForGood && await api.NodeAsync(move.Node, token) is { } node && !node.IsCordoned();

    /// <summary>
    /// False if a turn has ended whose missing pods were allowed for. The last turn must see them all.
    /// </summary>
    private static async Task<bool> TryEndAsync(ClusterScope scope, MovedWorkloads seen, List<Move> arrived)
    {
        var isCurrent = true;
        await MovedWorkloads.ChangeAsync(scope, stored =>
        {
            isCurrent = arrived.TrueForAll(move =>
                stored.Expected(move, move.Before) <= seen.Expected(move, move.Before));
            return isCurrent ? arrived.Aggregate(stored, (rest, move) => rest.Without(move)) : stored;
        });
        return isCurrent;
    }

    private static async Task<Progress> WaitAsync(ClusterScope scope, string node, List<Shortfall> shortfalls)
    {
        var text = $"After the drain of '{node}', " + string.Join(". ", shortfalls.Select(one => one.Text));
        if (!shortfalls.Exists(shortfall => shortfall.IsOverdue))
        {
            RenewDeadline(scope.Context);
            var pause = Math.Clamp(Spent(scope.Context).Ticks / 3, ShortestPause.Ticks, LongestPause.Ticks);
            return Progress.NotYet(new Cause.WorkloadAtRisk(), text, TimeSpan.FromTicks(pause));
        }

        // A suspended replacement of a master would keep other runs from fixing the problem.
        if (!(await scope.FootprintAsync()).RecoversMasters)
            throw new WorkloadException($"{text}.");

        scope.Warn($"{text}.");
        return Progress.Done;
    }
}
