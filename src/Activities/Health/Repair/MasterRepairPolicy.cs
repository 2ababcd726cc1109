using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Exoscale.Instances;

namespace Masterplan.Activities.Health.Repair;

/// <summary>Decides whether a master is repaired without a person. Each obstacle is a sentence, and null allows the step.</summary>
internal static class MasterRepairPolicy
{
    public const SnapshotParts Parts =
        SnapshotParts.Nodes | SnapshotParts.Cloud | SnapshotParts.Machines | SnapshotParts.Etcd;

    private static readonly TimeSpan Day = TimeSpan.FromHours(24);
    private static readonly TimeSpan PauseAfterLook = TimeSpan.FromMinutes(15);
    private static readonly TimeSpan PauseAfterBoot = TimeSpan.FromHours(1);

    public static bool IsOn(ClusterSpec spec) => spec is { Repair: { Enabled: true, Masters: true }, Masters.Count: >= 3 };

    /// <summary>The Node objects only start an attempt. They never prove that a master is lost.</summary>
    public static string? Next(ClusterSpec spec, RepairRecord record, FailedNodes health, DateTimeOffset now)
    {
        if (!IsOn(spec) || health.Masters.Count != 1)
            return null;
        if (record.Master is { } last && now - last.At < (last.BootEnds is null ? PauseAfterLook : PauseAfterBoot))
            return null;

        return new RepairPolicy(spec, now).Overdue(record, health.Masters).FirstOrDefault()?.Name;
    }

    public static string? ObstacleToStart(ClusterSnapshot snapshot, string master)
    {
        if (!IsOn(snapshot.Plan.Spec))
            return "repair.masters was switched off.";
        if (snapshot.Instances.Value is null)
            return snapshot.Instances.Reason;
        if (snapshot.Nodes.Value is null)
            return snapshot.Nodes.Reason;
        if (snapshot.BuiltMasters.Count() != snapshot.Plan.Masters.Count)
            return $"A change of the masters is unfinished. `masterplan status {snapshot.Cluster}` names its remedy.";
        if (FailedNodes.IsCordonedByOthers(snapshot.FindNode(master)))
            return "Somebody has cordoned it.";
        if (!snapshot.IsLost(master) || snapshot.Etcd.Values.Any(etcd => etcd.Value?.Answers(master) == true))
            return $"Its machine still answers, so it is not lost. `masterplan status {snapshot.Cluster}` shows its fault.";

        return ObstacleOfPeers(snapshot, master);
    }

    public static string? ObstacleToReboot(ClusterSnapshot snapshot, string master)
    {
        var isFrozen = CalendarRule.Repair.IsFrozen(snapshot.Plan.Spec.Maintenance, snapshot.At);
        return ObstacleToStart(snapshot, master) ?? (isFrozen ? RepairPolicy.Frozen : null);
    }

    /// <summary>A machine that the cloud has deleted or given up has no state, and cannot boot.</summary>
    public static string? ObstacleToReplace(
        ClusterSnapshot snapshot, MasterAttempt attempt, MasterAttempt? replaced, InstanceState? state)
    {
        if (ObstacleToReboot(snapshot, attempt.Node) is { } obstacle)
            return obstacle;
        if (replaced?.Run == attempt.Run)
            return null;
        if (replaced is not null && snapshot.At - replaced.At < Day)
            return $"A repair has replaced '{replaced.Node}' within the last 24 hours.";

        return state switch
        {
            null or InstanceState.Error => null,
            InstanceState.Running when attempt.BootEnds <= snapshot.At => null,
            _ => "Its machine could not be started or rebooted, or was powered off again.",
        };
    }

    private static string? ObstacleOfPeers(ClusterSnapshot snapshot, string master)
    {
        var peers = snapshot.BuiltMasters.Except([master]).ToList();
        if (peers.Find(peer => !Serves(peer)) is { } failed)
            return $"Master '{failed}' is not healthy either.";

        foreach (var cluster in EtcdCluster.All)
        {
            var seen = snapshot.Etcd.GetValueOrDefault(cluster.Id);
            if (seen.Value is not { } etcd)
                return seen.Reason;

            // An unknown member raises the majority.
            var areSound = etcd is { Health.HasQuorum: true, HasAlarm: false }
                && etcd.Members.Count <= peers.Count + 1
                && peers.TrueForAll(etcd.Health.Healthy.Contains);
            if (!areSound)
                return $"The other members of {cluster.Id}-etcd are not all healthy: {etcd.Health.Summary}.";
        }

        return null;

        bool Serves(string peer) =>
            snapshot.IsReady(peer) && snapshot.ReadyApiServers.Contains(peer) && snapshot.FactsOf(peer) is not null;
    }
}
