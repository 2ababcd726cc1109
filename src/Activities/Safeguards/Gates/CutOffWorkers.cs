using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Health;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Health.Traffic;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Marks;
using Masterplan.Activities.Nodes.Drains;
using Masterplan.Activities.Nodes.Driver;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Safeguards.Gates;

/// <summary>Keeps pods away from workers that are Ready, but whose traffic does not pass.</summary>
internal static class CutOffWorkers
{
    /// <summary>Empty if all workers are cut off, because pods have no better place then.</summary>
    public static async Task<Dictionary<string, CutOff>> FindAsync(ClusterScope scope) => In(await ProbeAsync(scope));

    public static async Task ForgetHealedAsync(ClusterScope scope)
    {
        if (await Baseline.FindAsync(scope) is { } baseline && baseline.Problems.Any(Baseline.CutsOff))
            await Baseline.ForgetHealedAsync(scope, Conditions.Of(await ProbeAsync(scope)));
    }

    /// <summary>Probes again, because the run may have fixed a worker.</summary>
    public static async Task CordonAsync(ClusterScope scope, Baseline baseline, string drained)
    {
        if (baseline.Cordoned.Count == 0 && !baseline.Problems.Any(Baseline.CutsOff))
            return;

        var queue = new RestartQueue(scope);
        var restarting = queue.Restarting();
        var snapshot = await ProbeAsync(scope);
        await Baseline.ForgetHealedAsync(scope, Conditions.Of(snapshot));
        var cutOff = In(snapshot);
        cutOff.Remove(drained);

        // From now on, the cordon of the drained node belongs to its drain.
        await Baseline.ChangeAsync(scope, stored => stored with { Cordoned = [.. stored.Cordoned.Except([drained])] });
        await ReleaseAsync(scope, [.. baseline.Cordoned.Except([drained, .. cutOff.Keys])]);

        // A worker is cut off for a moment while another run restarts its programs.
        foreach (var worker in restarting.Union(queue.Restarting()))
            cutOff.Remove(worker);
        await CordonAsync(scope, cutOff);
    }

    /// <summary>A new worker is open to pods before its gate.</summary>
    public static Task CordonAsync(ClusterScope scope, IEnumerable<Condition> problems) =>
        CordonAsync(scope, Among(scope.Plan, problems));

    public static async Task ReleaseAsync(ClusterScope scope, IReadOnlyList<string> workers)
    {
        foreach (var worker in workers)
        {
            await UncordonNode.UncordonAsync(scope, worker, onlyOwn: true);
            await Baseline.ChangeAsync(scope, stored => stored with { Cordoned = [.. stored.Cordoned.Except([worker])] });
        }
    }

    private static Task<ClusterSnapshot> ProbeAsync(ClusterScope scope) =>
        new ClusterObserver(scope.Until(scope.CancellationToken)).TakeAsync(SnapshotParts.Nodes | SnapshotParts.Traffic);

    private static Dictionary<string, CutOff> In(ClusterSnapshot snapshot)
    {
        var cutOff = Among(snapshot.Plan, Conditions.Of(snapshot));
        var others = snapshot.Plan.Workers.Select(worker => worker.Name).Except(cutOff.Keys);
        return others.Any(snapshot.IsReady) ? cutOff : [];
    }

    private static Dictionary<string, CutOff> Among(ClusterPlan plan, IEnumerable<Condition> conditions) => conditions
        .Where(fault => Baseline.CutsOff(fault) && plan.FindNode(fault.Node ?? "")?.Role == NodeRole.Worker)
        .GroupBy(fault => fault.Node!)
        .ToDictionary(faults => faults.Key, faults => new CutOff(
            $"'{faults.Key}' is cut off, so the run keeps new pods away from it. {faults.First().Text}",
            faults.All(fault => fault.Part == TrafficParts.KubeProxy)));

    private static async Task CordonAsync(ClusterScope scope, Dictionary<string, CutOff> workers)
    {
        foreach (var (name, cutOff) in workers)
        {
            var api = await scope.AnyApiServerAsync();
            if (await api.NodeAsync(name, scope.CancellationToken) is not { } node || node.IsCordoned())
                continue;

            await Baseline.ChangeAsync(scope, stored => stored with { Cordoned = [.. stored.Cordoned.Union([name])] });
            await Cordon.AddAsync(scope, api, node);
            scope.Warn(cutOff.Warning);
        }
    }
}
