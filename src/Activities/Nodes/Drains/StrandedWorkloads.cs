using k8s.Models;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Workloads;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Nodes.Drains;

/// <summary>A workload that has left a node, and lacks replicas.</summary>
internal sealed record Shortfall(WorkloadId Workload, string Text, bool IsOverdue);

/// <summary>A drain counts only while its pods run elsewhere. Until then, the drained worker may be the last place for them.</summary>
internal static class StrandedWorkloads
{
    public static async Task<List<Shortfall>> ReadAsync(ClusterScope scope, string worker)
    {
        var moved = await MovedWorkloads.ReadAsync(scope);
        var moves = moved.Moves.Where(move => move.Node == worker).ToList();
        if (moves.Count == 0)
            return [];

        var api = await scope.AnyApiServerAsync();
        if (await api.NodeAsync(worker, scope.CancellationToken) is not { } node || !node.IsReady())
            return [];

        var shortfalls = new List<Shortfall>();
        foreach (var move in moves)
        {
            if (await ShortfallAsync(scope, api, moved, move) is { } shortfall)
                shortfalls.Add(shortfall);
        }

        return shortfalls;
    }

    /// <summary>Throws a wait, or an incident that a skip can accept.</summary>
    public static Exception Stop(ClusterScope scope, string worker, IReadOnlyList<Shortfall> shortfalls)
    {
        AwaitedWorkloads.Note(scope, [.. shortfalls.Select(shortfall => shortfall.Workload)]);
        var text = $"Node '{worker}' is kept until its pods run elsewhere. " + string.Join(". ", shortfalls.Select(one => one.Text));
        if (shortfalls.Any(shortfall => shortfall.IsOverdue))
            return new WorkloadException($"{text}.");

        DurableActivity.RenewDeadline(scope.Context);
        return NotYetException.Of(Progress.NotYet(new Cause.WorkloadAtRisk(), text));
    }

    private static async Task<Shortfall?> ShortfallAsync(ClusterScope scope, KubernetesApi api, MovedWorkloads moved, Move move)
    {
        if (await LiveReplicas.FindAsync(api, move.Workload, scope.CancellationToken) is not { } found)
            return null;

        var replicas = await found.WithPodsAsync(api, scope.Clock.GetUnshiftedNow(), scope.CancellationToken);
        var expected = moved.Expected(move, replicas.Desired);
        if (replicas.Serving >= expected)
            return null;

        // The plan announces pods that lose their place with the worker, but it has counted on all other workers.
        var failed = await FindFailedWorkerAsync(scope, api);
        var lacksRoom = replicas.LacksOnlyRoom || replicas.Serving + replicas.Unscheduled >= expected;
        if (lacksRoom && failed is null)
            return null;

        var (cause, isOverdue) = await AwaitedWorkloads.ExplainAsync(scope, api, replicas);
        if (failed is not null)
            cause = $"worker '{failed}' has failed during this run";
        return new(move.Workload, $"{move.Workload} has {replicas.Serving} of {replicas.Desired} pods available ({cause})", isOverdue);
    }

    /// <summary>A cordoned worker may be one that this run is deleting.</summary>
    private static async Task<string?> FindFailedWorkerAsync(ClusterScope scope, KubernetesApi api)
    {
        var began = await scope.Service<ChangeLog>().FirstTimeAsync(scope.Run, scope.CancellationToken);
        var failed =
            from node in await api.NodesAsync(scope.CancellationToken)
            where scope.Plan.FindNode(node.Name())?.Role == NodeRole.Worker && !node.IsReady() && !node.IsCordoned()
            let readiness = node.Status?.Conditions?.FirstOrDefault(condition => condition.Type == "Ready")
            where readiness?.LastTransitionTime?.ToUniversalTime() >= began?.UtcDateTime
            select node.Name();
        return failed.FirstOrDefault();
    }
}
