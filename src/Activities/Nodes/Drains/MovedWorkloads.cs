using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Kubernetes.Workloads;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Nodes.Drains;

/// <summary>The ready pods of a workload that may leave a node, by uid.</summary>
internal sealed record Move(WorkloadId Workload, string Node, IReadOnlyList<string> Pods)
{
    /// <summary>The available replicas before this drain, and before those that it overlaps.</summary>
    public int Before { get; init; }

    public bool IsForGood { get; init; }
}

/// <summary>
/// The moves of a run whose turns have not ended.
/// Drains decide while they change this record, so two of them never rely on each other's pods.
/// </summary>
internal sealed record MovedWorkloads
{
    public IReadOnlyList<Move> Moves { get; init; } = [];

    /// <summary>A person has accepted that the run interrupts these.</summary>
    public IReadOnlyList<WorkloadId> Accepted { get; init; } = [];

    public static string FolderOf(string run) => $"moves/{run}/";

    public static string DocumentOf(ClusterScope scope) => FolderOf(scope.Run) + scope.Cluster;

    public static async Task<MovedWorkloads> ReadAsync(ClusterScope scope) =>
        await scope.Databases.FindDocumentAsync<MovedWorkloads>(DocumentOf(scope), scope.CancellationToken)
        ?? new();

    public static Task ChangeAsync(ClusterScope scope, Func<MovedWorkloads, MovedWorkloads> change) =>
        scope.Databases.ChangeDocumentAsync<MovedWorkloads>(
            DocumentOf(scope), stored => change(stored ?? new()), scope.CancellationToken);

    /// <summary>The pods that the drains of other nodes take.</summary>
    public HashSet<string> TakenBeside(string node, WorkloadId workload) =>
        [.. Moves.Where(move => move.Workload == workload
            && move.Node != node).SelectMany(move => move.Pods)];

    /// <summary>
    /// The replicas that end a turn. The pods of another open turn may be waiting for their node.
    /// </summary>
    public int Expected(Move move, int desired) =>
        Math.Min(move.Before, desired) - TakenBeside(move.Node, move.Workload).Count;

    public MovedWorkloads With(Move move)
    {
        var open = Moves.Where(other => other.Workload == move.Workload).ToList();
        var earlier = open.Find(other => other.Node == move.Node)?.Pods ?? [];
        var merged =
            move with { Pods = [.. earlier.Union(move.Pods)], Before = open.FirstOrDefault(move).Before };
        return this with { Moves = [.. Without(move).Moves, merged] };
    }

    public MovedWorkloads Without(Move move) =>
        this with { Moves = [.. Moves.Where(other => (other.Workload, other.Node) != (move.Workload, move.Node))] };

    public MovedWorkloads Accepting(IReadOnlyList<WorkloadId> workloads) => new()
    {
        Moves = [.. Moves.Where(move => !workloads.Contains(move.Workload))],
        Accepted = [.. Accepted.Union(workloads)],
    };
}
