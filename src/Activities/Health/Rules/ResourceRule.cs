using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Health;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Health.Notifications;
using Masterplan.Activities.Health.Rules;
using Masterplan.Activities.Kubernetes;

[assembly: HealthRule(typeof(ResourceRule), rank: 20)]

namespace Masterplan.Activities.Health.Rules;

/// <summary>Nodes have room, and masters have the right time.</summary>
internal sealed class ResourceRule : IHealthRule
{
    /// <summary>etcd needs room for a snapshot, and for a second copy during a defragmentation.</summary>
    private const long LeastFree = 2L << 30;

    /// <summary>Leases between the nodes last 15 s.</summary>
    private static readonly TimeSpan MostOffset = TimeSpan.FromSeconds(10);

    private static readonly Remedy MakeRoom = Remedy.Work(Remedy.DiskFull, "Make room on the node's disk.");

    public SnapshotParts Needs => SnapshotParts.Nodes | SnapshotParts.Machines;

    public IEnumerable<Condition> Judge(ClusterSnapshot snapshot)
    {
        foreach (var node in snapshot.Built)
        {
            yield return OfPressure(snapshot, node.Name);
            if (node.Role != NodeRole.Master)
                continue;

            yield return OfDisk(node.Name, snapshot.FactsOf(node.Name));
            yield return OfClock(node.Name, snapshot.FactsOf(node.Name));
        }
    }

    public static Condition OfDisk(string master, MachineFacts? facts)
    {
        var disk = new Condition($"disk/{master}", "disk", master) { Kind = ConditionKind.Resource };
        if (facts?.FreeBytes is not { } free)
            return Unread(disk, facts, MachineReading.Disk);
        if (free >= LeastFree)
            return disk.Holds();

        var cause = $"'{master}' has {free >> 20} MiB free in /var/lib, and etcd stops when that disk is full.";
        return disk
            .Fails("A master's disk is nearly full", cause)
            .Advise("Make room there, or raise masters.diskGib.", MakeRoom);
    }

    public static Condition OfClock(string master, MachineFacts? facts)
    {
        var clock = new Condition($"clock/{master}", "clock", master) { Kind = ConditionKind.Resource };
        if (facts?.ClockOffset is not { } offset)
            return Unread(clock, facts, MachineReading.Clock);
        if (offset.Duration() <= MostOffset)
            return clock.Holds();

        var direction = offset > TimeSpan.Zero ? "ahead of" : "behind";
        var cause = $"The clock of '{master}' is {offset.Duration().TotalSeconds:0} s {direction} this host's.";
        return clock
            .Fails("A master's clock differs", cause)
            .Advise("Leases and certificates need the right time. Check `timedatectl` on both.");
    }

    private static Condition Unread(Condition condition, MachineFacts? facts, MachineReading reading)
    {
        var unread = condition.Unknown($"The {condition.Part} of '{condition.Node}' could not be read.");
        if (facts?.Unread.GetValueOrDefault(reading) is { } fault)
            return unread.Lacks(fault);

        return facts is null ? unread with { ExplainedBy = MachineRule.KeyOf(condition.Node!) } : unread;
    }

    private static Condition OfPressure(ClusterSnapshot snapshot, string node)
    {
        var pressure = new Condition($"pressure/{node}", "disk", node) { Kind = ConditionKind.Resource };
        if (!snapshot.IsReady(node))
            return pressure.Unknown($"'{node}' is not known to be Ready.") with { ExplainedBy = NodeRule.KeyOf(node) };

        var reported = snapshot.FindNode(node).Pressures();
        if (reported.Count == 0)
            return pressure.Holds();
        if (reported.Contains("DiskPressure"))
        {
            return pressure
                .Fails("A node's disk is nearly full", $"'{node}' is short of disk space, and evicts pods.")
                .Advise("Make room there, or raise its pool's diskGib.", MakeRoom);
        }

        return (pressure with { Part = "memory" })
            .Fails("A node is overloaded", $"'{node}' reports {reported[0]}, and evicts pods.")
            .Advise("Give its pods limits, or give its pool a larger instance type.");
    }
}
