using k8s.Models;
using Masterplan.Activities.Backups;
using Masterplan.Activities.Cloud;
using Masterplan.Activities.Etcd.Backups;
using Masterplan.Activities.Health;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Records;
using Masterplan.Activities.Scopes;
using Masterplan.Activities.Specs;
using Masterplan.Exoscale.Instances;
using Masterplan.Host.Clusters.Claims;
using Masterplan.Host.Clusters.Operations;
using Masterplan.Host.Clusters.Runs;
using Masterplan.Runtime.Runs;

namespace Masterplan.Host.Clusters.Steering;

/// <summary>
/// Turns a goal into conditions. The cause of a false one says what the run has left undone.
/// </summary>
internal sealed class LiveGoalCheck(OperationScope scope, ClusterPlan plan)
{
    private const int MachinesAtOnce = 64;
    private const int MostReadings = 3;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(10);
    private static readonly Condition Goal = new("goal", "goal");

    private readonly ClusterScope _cluster = new(
        scope.Get<IServiceProvider>(), scope.Run, plan, scope.CancellationToken);

    /// <summary>One lost answer must not fail a run, so an unknown result is read again.</summary>
    public async Task<IReadOnlyList<Condition>> CheckAsync(LiveGoal goal)
    {
        for (var reading = 1; ; reading++)
        {
            var conditions = await ReadAsync(goal);
            if (reading == MostReadings || !conditions.Any(condition => condition.IsUnknown))
                return conditions;

            await Task.Delay(_cluster.Tempo.ToReal(Pause), _cluster.Clock, scope.CancellationToken);
        }
    }

    private async Task<IReadOnlyList<Condition>> ReadAsync(LiveGoal goal)
    {
        var token = scope.CancellationToken;
        try
        {
            return
            [
                await OfNodesAsync(goal, token),
                await OfMachinesAsync(goal),
                Judge(await OfBackupsAsync(goal, token)),
                .. await OnNodesAsync(goal.OnNodes, token),
            ];
        }
        catch (Exception exception) when (ClusterFaults.IsOfOneCluster(exception, token))
        {
            return [Goal.Unknown(exception.Message)];
        }
    }

    private static Condition Judge(string? missed) =>
        missed is null ? Goal.Holds() : Goal.Fails("A run has missed its goal", missed);

    private async Task<Condition> OfNodesAsync(LiveGoal goal, CancellationToken token)
    {
        if (goal is { Kubelet: null, Registered: [] })
            return Goal.Holds();

        var snapshot = await new ClusterObserver(_cluster).TakeAsync(SnapshotParts.Nodes);
        if (snapshot.Nodes.Value is not { } nodes)
            return Goal.Unknown(snapshot.Nodes.Reason);

        return Judge(await MissedAsync(goal, [.. nodes.Values], token));
    }

    private async Task<string?> MissedAsync(LiveGoal goal, List<V1Node> nodes, CancellationToken token)
    {
        var isBusy = await BusyAsync(token);

        var absent = goal.Registered
            .Except(nodes.Select(node => node.Name()))
            .Where(name => !isBusy(name));
        if (absent.FirstOrDefault() is { } missing)
            return $"node '{missing}' has not joined cluster '{plan.Name}'";
        if (goal.Kubelet is null)
            return null;

        var behind = nodes
            .IntersectBy(plan.AllNodes.Select(node => node.Name), node => node.Name())
            .Where(node => !isBusy(node.Name()))
            .FirstOrDefault(node => node.IsReady() && node.KubeletVersion() != goal.Kubelet);
        if (behind is null)
            return null;

        return $"node '{behind.Name()}' runs {behind.KubeletVersion()} instead of {goal.Kubelet}";
    }

    private async Task<Condition> OfMachinesAsync(LiveGoal goal)
    {
        if (goal is { Replaced: null, Shrunk: null })
            return Goal.Holds();

        var snapshot = await new ClusterObserver(_cluster).TakeAsync(SnapshotParts.Cloud);
        if (snapshot.Instances.Value is not { } listed)
            return Goal.Unknown(snapshot.Instances.Reason);

        return Judge(Missed(goal, snapshot.Held, listed));
    }

    private string? Missed(LiveGoal goal, IReadOnlyList<LedgerEntry> held, IReadOnlyList<Instance> listed)
    {
        var ids = held
            .Where(entry => entry.Kind == ResourceKinds.Instance)
            .Select(entry => entry.ResourceId)
            .ToHashSet();
        var machines = listed.Where(machine => ids.Contains($"{machine.Id}") && !machine.IsLeaving).ToList();

        if (goal.Replaced is { } name
            && !machines.Exists(machine => machine.Name == name && IsOfThisRun(machine, held)))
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
        if (SavedVolume.GapsOf(backups.FirstOrDefault(backup => backup.Run == scope.Run)).Count > 0)
            return "not every volume was saved as the spec asks. The backup of etcd is complete";

        var hasNew = backups.Any(backup => backup.Run == scope.Run || backup.TakenAt >= scope.Began);
        return hasNew ? null : $"cluster '{plan.Name}' has no new backup";
    }

    private async Task<List<Condition>> OnNodesAsync(NodeGoal? goal, CancellationToken token)
    {
        if (goal is null)
            return [];

        var earlier = await EarlierNodesAsync(await BusyAsync(token), token);
        var tree = await RunDetail.ReadTreeAsync(scope.Get<IRunHistory>(), scope.Run, token);
        var skipped = tree.Journal.SelectMany(entry => SkippedNodes.Read(entry.Payload));
        var asked = goal.Nodes.Select(node => node.Name).Intersect(earlier).Except(skipped);

        var conditions = new List<Condition>();
        foreach (var batch in asked.Chunk(MachinesAtOnce))
            conditions.AddRange(await Task.WhenAll(batch.Select(name => OnNodeAsync(goal, name))));

        return conditions;
    }

    private async Task<Condition> OnNodeAsync(NodeGoal goal, string name)
    {
        var seen = await Observed.ReadAsync(_cluster, $"The machine of '{name}'", Patience, async own =>
        {
            await using var node = await own.OpenAsync(name);
            return Judge(await goal.MissedAsync(node, own.CancellationToken));
        });
        return seen.Value ?? Goal.Unknown(seen.Reason);
    }

    /// <summary>The function returns whether another run is changing a node.</summary>
    private async Task<Func<string, bool>> BusyAsync(CancellationToken token)
    {
        var work = await scope.Get<ActiveRuns>().ReadAsync(plan.Name, token);
        var others = work.Runs.Where(run => run.Id != scope.Run).ToList();
        return node => others.Exists(run => run.IsAt(node));
    }

    /// <summary>The nodes that were built before the run, and that no other run is changing.</summary>
    private async Task<IEnumerable<string>> EarlierNodesAsync(
        Func<string, bool> isBusy, CancellationToken token)
    {
        var rows = await scope.Registry.NodesAsync(plan.Name, token);
        return rows
            .Where(row => row.ConfiguredAt < scope.Began && !isBusy(row.Name))
            .Select(row => row.Name);
    }

    /// <summary>Somebody may have overwritten its labels.</summary>
    private bool IsOfThisRun(Instance machine, IReadOnlyList<LedgerEntry> held) =>
        LabelOf(machine, Labels.Run) == scope.Run
        || held.Any(entry => entry.ResourceId == $"{machine.Id}" && entry.Run == scope.Run);

    private static string? LabelOf(Instance machine, string label) =>
        machine.Labels?.GetValueOrDefault(label);
}
