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

    /// <summary>A backup that was begun during the run is complete.</summary>
    public bool HasNewBackup { get; init; }

    public NodeGoal? OnNodes { get; init; }
}

/// <summary>Checks a goal. A cluster that cannot be asked proves nothing against the run.</summary>
internal sealed class LiveGoalCheck(OperationScope scope, ClusterPlan plan)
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
                ?? await OfMachinesAsync(goal, held, limit.Token)
                ?? await OfBackupsAsync(goal, limit.Token)
                ?? await OnNodesAsync(goal.OnNodes, held, limit.Token);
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
        var isBusy = await BusyAsync(token);

        var absent = goal.Registered
            .Except(nodes.Select(node => node.Name()))
            .Where(name => !isBusy(name));
        if (absent.FirstOrDefault() is { } missing)
            return $"node '{missing}' has not joined cluster '{plan.Name}'";
        if (goal.Kubelet is null)
            return null;

        var earlier = await EarlierNodesAsync(isBusy, token);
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

    private async Task<string?> OfBackupsAsync(LiveGoal goal, CancellationToken token)
    {
        if (!goal.HasNewBackup)
            return null;

        var backups = await scope.Get<EtcdBackups>().ListAsync(plan.Name, cancellationToken: token);
        var hasNew = backups.Any(backup => backup.Run == scope.Run || backup.TakenAt >= scope.Began);
        return hasNew ? null : $"cluster '{plan.Name}' has no new backup";
    }

    private async Task<string?> OnNodesAsync(NodeGoal? goal, IReadOnlyList<LedgerEntry> held, CancellationToken token)
    {
        if (goal is null)
            return null;

        var earlier = await EarlierNodesAsync(await BusyAsync(token), token);
        var tree = await RunDetail.ReadTreeAsync(scope.Get<IRunHistory>(), scope.Run, token);
        var skipped = tree.Journal.SelectMany(entry => SkippedNodes.Read(entry.Payload));
        var asked = goal.Nodes.Select(node => node.Name).Intersect(earlier).Except(skipped);
        return await new NodeGoalCheck(scope, plan, held).MissedAsync(goal, asked, token);
    }

    /// <summary>The function returns whether another run is changing a node.</summary>
    private async Task<Func<string, bool>> BusyAsync(CancellationToken token)
    {
        var work = await scope.Get<ActiveRuns>().ReadAsync(plan.Name, token);
        var others = work.Runs.Where(run => run.Id != scope.Run).ToList();
        return node => others.Exists(run => run.IsAt(node));
    }

    /// <summary>The nodes that were built before the run, and that no other run is changing.</summary>
    private async Task<IEnumerable<string>> EarlierNodesAsync(Func<string, bool> isBusy, CancellationToken token)
    {
        var rows = await scope.Registry.NodesAsync(plan.Name, token);
        return rows
            .Where(row => row.ConfiguredAt < scope.Began && !isBusy(row.Name))
            .Select(row => row.Name);
    }

    private bool IsOfThisRun(Instance machine) => LabelOf(machine, Labels.Run) == scope.Run;

    private static string? LabelOf(Instance machine, string label) => machine.Labels?.GetValueOrDefault(label);
}
