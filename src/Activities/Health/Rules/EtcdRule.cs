using Masterplan.Activities.ControlPlane.Etcd;
using Masterplan.Activities.Health;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Health.Notifications;
using Masterplan.Activities.Health.Rules;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Steps;

[assembly: HealthRule(typeof(EtcdRule), rank: 30)]

namespace Masterplan.Activities.Health.Rules;

/// <summary>Both etcd clusters have a quorum, sound data, room, and a healthy member on each master.</summary>
internal sealed class EtcdRule : IHealthRule
{
    public SnapshotParts Needs => SnapshotParts.Machines | SnapshotParts.Etcd;

    /// <summary>The key of the fault of etcd that keeps this master's API server from working.</summary>
    public static string? FindCause(ClusterSnapshot snapshot, string? master) =>
        Judge(snapshot, EtcdCluster.Kubernetes.Id)
            .Where(condition => condition.IsFalse)
            .FirstOrDefault(condition => condition.IsGrave || (master is not null && condition.Node == master))?.Key;

    public IEnumerable<Condition> Judge(ClusterSnapshot snapshot) =>
        EtcdCluster.All.SelectMany(cluster => Judge(snapshot, cluster.Id));

    private static IEnumerable<Condition> Judge(ClusterSnapshot snapshot, string id)
    {
        var masters = snapshot.BuiltMasters.ToList();
        if (masters.Count == 0)
            return [];

        var observed = snapshot.Etcd.GetValueOrDefault(id);
        if (observed.Value is not { } etcd)
        {
            var isBlind = masters.TrueForAll(master => snapshot.FactsOf(master) is null);
            return [Of(id, "quorum").Unknown(observed.Reason) with { ExplainedBy = isBlind ? MachineRule.KeyOf(masters[0]) : null }];
        }

        var data = OfData(snapshot.Cluster, id, etcd);
        var alarm = etcd.HasAlarm && data.IsFalse ? data.Key : null;
        var members = masters.ConvertAll(master => OfMember(snapshot, id, etcd, master, alarm));
        return [data, OfQuorum(snapshot, id, etcd, alarm), .. members];
    }

    private static Condition Of(string id, string subject) =>
        new($"etcd/{id}/{subject}", "etcd") { Kind = ConditionKind.Component };

    private static Condition OfData(string cluster, string id, EtcdReading etcd)
    {
        var summary = $"{id}-etcd: {etcd.Health.Summary}.";
        if (etcd.IsCorrupt)
        {
            return (Of(id, "damage") with { Kind = ConditionKind.Resource, IsGrave = true })
                .Fails("etcd's data is damaged", summary)
                .AdviseCommand($"restore {cluster}", "returns to the newest backup, and loses later changes");
        }

        var space = Of(id, "space") with { Kind = ConditionKind.Resource };
        if (IsUnlisted(etcd))
            return space.Unknown(summary) with { ExplainedBy = Of(id, "quorum").Key };
        if (!etcd.Health.IsNearlyFull && !etcd.HasAlarm)
            return space.Holds();

        var compact = $"compact {cluster}";
        if (etcd.HasAlarm)
            return (space with { IsGrave = true }).Fails("etcd does not accept changes", summary).AdviseCommand(compact, "compacts it");

        return space.Fails("etcd is nearly full", EtcdHealth.NearlyFullText(id)).AdviseCommand(compact, "then returns the space");
    }

    private static Condition OfQuorum(ClusterSnapshot snapshot, string id, EtcdReading etcd, string? alarm)
    {
        var quorum = Of(id, "quorum");
        if (etcd.Health.HasQuorum)
            return OfStrangers(snapshot, id, etcd) ?? quorum.Holds();

        quorum = quorum.Fails("etcd has no quorum", $"{id}-etcd: {etcd.Health.Summary}.") with { IsGrave = true };
        var masters = snapshot.BuiltMasters.ToList();
        var running = masters.FindAll(master => OfMachine(snapshot, master) is null);
        var cause = alarm;
        if (running.Count * 2 <= etcd.Members.Count)
            cause ??= masters.Select(master => OfMachine(snapshot, master)).Max();
        if (masters is [var only] && !etcd.Answers(only))
            cause ??= Of(id, only).Key;
        if (cause is not null)
            return quorum with { ExplainedBy = cause };

        var stopped = running.FindAll(master => IsStopped(id, snapshot.FactsOf(master)));
        var text = stopped.Count > 0
            ? $"{id}-etcd has no quorum. Its member is stopped on {Names(stopped)}."
            : $"{id}-etcd has no quorum, although these masters run: {Names(running)}. At least one of their members is down.";
        quorum = quorum with { Cause = text, Nodes = stopped.Count > 0 ? stopped : running };
        return Restore(quorum, snapshot.Cluster, id, stopped.FirstOrDefault("MASTER"));

        static string Names(List<string> masters) => string.Join(", ", masters.Select(master => $"'{master}'"));
    }

    private static bool IsStopped(string id, MachineFacts? facts) => id == EtcdCluster.Infra.Id
        ? facts?.IsStopped(NodeUnits.InfraEtcd) == true
        : facts?.MissingFiles.Contains(MachineFacts.ManifestOf(StaticPods.Etcd)) == true;

    /// <summary>A member that is no master of the spec raises the majority, and never counts for it.</summary>
    private static Condition? OfStrangers(ClusterSnapshot snapshot, string id, EtcdReading etcd)
    {
        var areOursHealthy = snapshot.Plan.Masters.All(master => etcd.Health.Healthy.Contains(master.Name));
        if (etcd.Health.AllHealthy || !areOursHealthy)
            return null;

        return Of(id, "quorum")
            .Fails("etcd has an unknown member", $"{id}-etcd: {etcd.Health.Summary}.")
            .Advise("Remove that member with `etcdctl member remove`.");
    }

    private static Condition OfMember(ClusterSnapshot snapshot, string id, EtcdReading etcd, string master, string? alarm)
    {
        var member = Of(id, master) with { Node = master };
        var subject = $"The member of {id}-etcd on '{master}'";
        if (etcd.Health.Healthy.Contains(master))
            return member.Holds();
        if (etcd.BusyPorts.Where(port => port.Node == master).ToList() is [_, ..] busy)
            return OfBusyPorts(snapshot.Cluster, member, busy);
        if (IsUnlisted(etcd) && snapshot.BuiltMasters.Count() > 1)
            return member.Unknown($"{subject} cannot be asked without a quorum.") with { ExplainedBy = Of(id, "quorum").Key };
        if (etcd.Answers(master))
        {
            member = member.Fails("An etcd member is unhealthy", $"{id}-etcd: {etcd.Health.Summary}.");
            return Restore(member, snapshot.Cluster, id, master) with { ExplainedBy = alarm };
        }

        var isMember = !etcd.Health.HasQuorum || etcd.Members.Any(listed => listed.Name == master);
        if (!isMember && OfMachine(snapshot, master) is null)
        {
            return member
                .Fails("A master has not joined etcd", $"'{master}' is no member of {id}-etcd.")
                .AdviseCommand($"bootstrap {snapshot.Cluster}", "joins it", Remedy.FilesDiffer);
        }

        member = member.Fails("An etcd member is down", $"{subject} does not answer.");
        if (OfMachine(snapshot, master) is { } machine)
            return member with { ExplainedBy = machine };
        if (snapshot.Etcd.Values.Any(any => any.Value?.CutOff.Contains(master) == true))
            return CutOff(snapshot, member, $"{subject} is cut off from the other masters.");

        member = Restore(member, snapshot.Cluster, id, master);
        var restart = id == EtcdCluster.Infra.Id
            ? NodeRemedies.RestartUnit(snapshot, master, NodeUnits.InfraEtcd)
            : NodeRemedies.RestartPod(snapshot, master, StaticPods.Etcd);
        return NodeRemedies.Prepend(member, restart, "restarts it");
    }

    private static Condition OfBusyPorts(string cluster, Condition member, List<BusyEtcdPort> ports)
    {
        const string Work = "End the process that holds the port.";
        return (member with { IsNeverIntended = true })
            .Fails("A port of etcd is busy", string.Join(' ', ports.Select(port => port.Text)))
            .Advise($"{Work} {new Hint("ssh", cluster, member.Node!)} logs in to the node.", Remedy.Work(Remedy.UnitFailed, Work));
    }

    /// <summary>A reboot is advised only if neither etcd cluster needs the master for its quorum.</summary>
    private static Condition CutOff(ClusterSnapshot snapshot, Condition member, string cause)
    {
        var master = member.Node!;
        member = (member with { Part = "node-network" })
            .Fails("A master is cut off", cause)
            .AdviseCommand($"bootstrap {snapshot.Cluster}", "restores the security groups", Remedy.FilesDiffer);

        var isDispensable = snapshot.Etcd.Values.All(etcd =>
            etcd.Value is { Health: { HasQuorum: true } health } reading
            && health.Healthy.Count(name => name != master) * 2 > reading.Members.Count);
        var reboot = isDispensable ? NodeRemedies.OnNode(snapshot, master, "systemctl reboot") : null;
        return NodeRemedies.Prepend(member, reboot, "resets its routes and packet filters");
    }

    private static Condition Restore(Condition condition, string cluster, string id, string master) => condition.Advise(
        $"{new Hint("logs", cluster, master, $"{id}-etcd")} shows why. {new Hint("bootstrap", cluster)} restores its files and starts it.",
        Remedy.RepairUnit,
        Remedy.Run(Remedy.FilesDiffer, $"bootstrap {cluster}"));

    /// <summary>Without a quorum, even the living members seem silent.</summary>
    private static bool IsUnlisted(EtcdReading etcd) => etcd.Members.All(member => member.Status is null);

    /// <summary>The key of the machine's own fault, if it has one that stops etcd.</summary>
    private static string? OfMachine(ClusterSnapshot snapshot, string master)
    {
        if (snapshot.IsLost(master) || snapshot.Moved.Exists(machine => machine.Name == master))
            return MachineRule.KeyOf(master);

        var disk = ResourceRule.OfDisk(master, snapshot.FactsOf(master));
        return disk.IsFalse ? disk.Key : null;
    }
}
