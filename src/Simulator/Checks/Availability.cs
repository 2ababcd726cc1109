using Masterplan.Activities.Clusters.Records;
using Masterplan.Rehearsal.Nodes.Etcd;
using Masterplan.Rehearsal.Virtual;

namespace Masterplan.Simulator.Checks;

/// <summary>
/// No action of Masterplan costs a quorum, the last API server, or more nodes than allowed.
/// </summary>
internal sealed class Availability(Scene scene)
{
    /// <summary>A single master restarts, and takes a bad setting back, within this time.</summary>
    private static readonly TimeSpan LongestOutage = TimeSpan.FromMinutes(45);

    /// <summary>A step may have checked health just before a master failed.</summary>
    private static readonly TimeSpan Surprise = TimeSpan.FromSeconds(30);

    private readonly HashSet<EtcdCluster> _withQuorum = [];
    private DateTimeOffset? _awaySince;
    private DateTimeOffset _masterFailedAt;

    public void Check(List<NodeChange> changes, IReadOnlyList<NodeState> nodes)
    {
        if (changes.Exists(IsFailureOfMaster))
            _masterFailedAt = scene.Now;

        foreach (var etcd in _withQuorum.Union(nodes.SelectMany(node => node.Etcds)).ToList())
            CheckQuorum(etcd, changes, nodes);
        CheckApiServers(changes, nodes);
        CheckLeader(changes);
        var taken = nodes.Where(IsTaken).ToLookup(scene.IsMaster);
        if (taken[true].Count() > 1)
            CheckCount([.. taken[true].Where(master => !WaitsBesideRenewal(master))], 1);
        CheckCount([.. taken[false]], scene.Plan.Spec.Maintenance.MaxUnavailable);
    }

    public void CheckOutage(IReadOnlyList<NodeState> nodes)
    {
        var masters = nodes.Where(node => scene.IsMaster(node) && scene.Built.Contains(node.Id)).ToList();
        var isExcused = masters.Count == 0 || scene.IsEnding
            || masters.Exists(node => node.ApiServer is not null || scene.Injuries.Excuses(node));
        _awaySince = isExcused ? null : _awaySince ?? scene.Now;
        var isOverdue = scene.Now - _awaySince > LongestOutage && scene.Now - scene.LastOutage > LongestOutage;
        if (!scene.Host.IsRunning || !isOverdue)
            return;
        scene.Break(Promise.ApiServer,
            $"No API server has run since {_awaySince:HH:mm}, although no master has failed.");
    }

    private static int Voters(EtcdCluster etcd) => etcd.Register.Voters.Count();

    private static string Names(IEnumerable<NodeState> nodes) =>
        string.Join(" and ", nodes.Select(node => $"'{node.Name}'"));

    private bool IsFailureOfMaster(NodeChange change) =>
        scene.Injuries.Open.ContainsKey(change.Before.Name)
        && (change.LostApiServer || change.Before.Etcds.Any(change.LostMemberOf));

    private bool IsOurs(List<NodeState> gone) =>
        !scene.Excuses.Allow(Excuse.FailedMaster, scene.Now - _masterFailedAt <= Surprise || gone.Exists(scene.Injuries.Excuses));

    private void CheckQuorum(EtcdCluster etcd, List<NodeChange> changes, IReadOnlyList<NodeState> nodes)
    {
        var running = nodes.Count(node => node.Etcds.Contains(etcd));
        if (running > Voters(etcd) / 2)
        {
            _withQuorum.Add(etcd);
            return;
        }

        var gone = changes.Where(change => change.LostMemberOf(etcd)).Select(change => change.Before).ToList();
        if (!_withQuorum.Remove(etcd) || Voters(etcd) < 3 || !IsOurs(gone))
            return;
        var cause = gone.Count == 0 ? "A change of the members" : $"The stop of etcd on {Names(gone)}";
        scene.Break(Promise.Quorum, $"{cause} left {running} of {Voters(etcd)} members running.");
    }

    private void CheckLeader(List<NodeChange> changes)
    {
        var leader = changes.Find(change => change.Before.LedEtcd is not null);
        if (leader?.Before.LedEtcd is not { } etcd)
            return;

        var members = changes
            .Select(change => change.Before)
            .Where(node => node.Etcds.Contains(etcd))
            .ToList();
        var hadHeir = members.Count >= 3 && !etcd.Space.IsFull;
        if (hadHeir && leader.LostMemberOf(etcd) && IsOurs(members))
            scene.Break(Promise.Leader, $"etcd on '{leader.Before.Name}' was stopped while it was the leader.");
    }

    private void CheckApiServers(List<NodeChange> changes, IReadOnlyList<NodeState> nodes)
    {
        var gone = changes.Where(change => change.LostApiServer).Select(change => change.Before).ToList();
        var hasPeers = gone.SelectMany(node => node.Etcds).Any(etcd => Voters(etcd) >= 3);
        if (hasPeers && nodes.All(node => node.ApiServer is null) && IsOurs(gone))
            scene.Break(Promise.ApiServer, $"The API server on {Names(gone)} was stopped as the last one.");
    }

    private bool IsTaken(NodeState node)
    {
        var isServing = node.IsUp && (!scene.IsMaster(node) || node.Etcds.Count == 2);
        return (node.HasOurCordon || !isServing) && scene.IsExpectedToWork(node);
    }

    /// <summary>The master is only drained, so it still has its part in etcd and the API.</summary>
    private bool WaitsBesideRenewal(NodeState master)
    {
        var hasIdleReboot = scene.Runs.Active.Any(run => run.Workflow == WorkflowIds.Maintenance && !scene.Runs.IsWorking(run));
        var isServing = master is { HasOurCordon: true, IsUp: true, Etcds.Count: 2 };
        return scene.Excuses.Allow(Excuse.RenewalBesideReboot, isServing && hasIdleReboot && scene.Runs.Has(WorkflowIds.Renewal));
    }

    private void CheckCount(List<NodeState> taken, int allowed)
    {
        if (taken.Count <= allowed)
            return;
        scene.Break(Promise.Nodes,
            $"{Names(taken)} are drained or stopped at the same time. The limit is {allowed}.");
    }
}
