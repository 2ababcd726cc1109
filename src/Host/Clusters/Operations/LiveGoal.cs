using k8s.Models;
using Masterplan.Exoscale.Instances;

namespace Masterplan.Host.Clusters.Operations;

/// <summary>What the cluster and the cloud must show after a run, whatever the records say.</summary>
internal sealed record LiveGoal
{
    /// <summary>For the Ready nodes that the cluster had at the start of the run.</summary>
    public string? Kubelet { get; init; }

    /// <summary>These nodes have a Node object.</summary>
    public IReadOnlyList<string> Registered { get; init; } = [];

    /// <summary>The run has created this node's machine.</summary>
    public string? Replaced { get; init; }

    /// <summary>The cloud has no machine of this role that the spec has given up.</summary>
    public NodeRole? Shrunk { get; init; }
}

/// <summary>Checks a goal. A cluster that cannot be asked proves nothing against the run.</summary>
internal sealed class LiveGoalCheck(OperationScope scope, ClusterPlan plan, DateTimeOffset began)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    /// <summary>Null if the goal holds, else what the run has left undone.</summary>
    public async Task<string?> MissedAsync(LiveGoal goal)
    {
        using var limit = new CancellationTokenSource(Patience, scope.Get<TimeProvider>());
        try
        {
            var held = await scope.Get<ResourceLedger>().ListAsync(plan.Name, limit.Token);
            return await OfNodesAsync(goal, held, limit.Token)
                ?? await OfMachinesAsync(goal, held, limit.Token);
        }
        catch (Exception exception) when (ClusterFaults.IsOfOneCluster(exception, scope.CancellationToken))
        {
            return null;
        }
    }

    private async Task<string?> OfNodesAsync(LiveGoal goal, IReadOnlyList<LedgerEntry> held, CancellationToken token)
    {
        if (goal is { Kubelet: null, Registered: [] })
            return null;
        if (await scope.Get<IKubernetesClients>().FindReadyAsync(plan, held, token) is not { } api)
            return null;

        var nodes = await api.NodesAsync(token);
        var work = await scope.Get<ActiveRuns>().ReadAsync(plan.Name, token);
        var others = work.Runs.Where(run => run.Id != scope.Run).ToList();
        bool IsBusy(string node) => others.Exists(run => run.IsAt(node));

        var absent = goal.Registered
            .Except(nodes.Select(node => node.Name()))
            .Where(name => !IsBusy(name));
        if (absent.FirstOrDefault() is { } missing)
            return $"node '{missing}' has not joined cluster '{plan.Name}'";
        if (goal.Kubelet is null)
            return null;

        var rows = await scope.Registry.NodesAsync(plan.Name, token);
        var earlier = rows
            .Where(row => row.ConfiguredAt < began && !IsBusy(row.Name))
            .Select(row => row.Name);
        var behind = nodes
            .IntersectBy(earlier, node => node.Name())
            .FirstOrDefault(node => node.IsReady() && node.KubeletVersion() != goal.Kubelet);
        if (behind is null)
            return null;

        return $"node '{behind.Name()}' runs {behind.KubeletVersion()} instead of {goal.Kubelet}";
    }

    private async Task<string?> OfMachinesAsync(LiveGoal goal, IReadOnlyList<LedgerEntry> held, CancellationToken token)
    {
        if (goal is { Replaced: null, Shrunk: null })
            return null;

        var ids = held
            .Where(entry => entry.Kind == ResourceKinds.Instance)
            .Select(entry => entry.ResourceId)
            .ToHashSet();
        var listed = await scope.Get<IClouds>().Zone(plan.Spec.Zone).Instances.ListAsync(cancellationToken: token);
        var machines = listed.Where(machine => ids.Contains($"{machine.Id}") && !machine.IsLeaving).ToList();

        if (goal.Replaced is { } name && !machines.Exists(machine => machine.Name == name && IsOfThisRun(machine)))
            return $"node '{name}' has no new machine";

        if (goal.Shrunk is not { } role)
            return null;

        var left = machines
            .Where(machine => LabelOf(machine, Labels.Role) == ClusterPlan.Word(role))
            .FirstOrDefault(machine => plan.FindNode(machine.Name) is null);
        return left is null ? null : $"the cloud still has the instance '{left.Name}'";
    }

    private bool IsOfThisRun(Instance machine) => LabelOf(machine, Labels.Run) == scope.Run;

    private static string? LabelOf(Instance machine, string label) => machine.Labels?.GetValueOrDefault(label);
}
