using Masterplan.Rehearsal.Faults;

namespace Masterplan.Rehearsal.Nodes.Etcd;

/// <summary>
/// The size of a cluster's databases, and the alarm NOSPACE. As in etcd, a compaction turns history into unused space, a defragmentation
/// returns one member's unused space, and the alarm stays until it is disarmed. Nothing compacts a full cluster by itself.
/// </summary>
internal sealed class EtcdSpace(World world, EtcdCluster cluster)
{
    public const string Exceeded = "etcdserver: mvcc: database space exceeded";

    private const long Quota = 2L << 30;

    /// <summary>The fault <c>etcd-full</c> fills the etcd of Kubernetes with history, once each time that it is switched on.</summary>
    public bool IsFull
    {
        get
        {
            var master = cluster.Register.Members.Find(member => member.Name.Length > 0)?.Name ?? "";
            var isOn = world.Faults.IsOnFor(FaultNames.EtcdFull, master);
            if (isOn && !cluster.Register.WasFilled && cluster.Keys.WithPrefix("/registry/").Count > 0)
                cluster.Save(register => (register.History, register.HasAlarm, register.WasFilled) = (Quota, true, true));
            if (!isOn && cluster.Register.WasFilled)
                cluster.Save(register => register.WasFilled = false);
            return cluster.Register.HasAlarm;
        }
    }

    /// <summary>As etcdctl prints it, with the space at the end.</summary>
    public string? Alarm => IsFull ? $"memberID:{cluster.Register.Members[0].Id} alarm:NOSPACE " : null;

    public long InUse => Math.Max(16384, cluster.Keys.Size / 2) + cluster.Register.History;

    public long SizeOf(ulong member) =>
        Math.Max(20480, cluster.Keys.Size) + cluster.Register.History + (SlotOf(member)?.Unused ?? 0);

    /// <summary>Null, or etcd's refusal.</summary>
    public string? Compact(long revision)
    {
        if (revision > cluster.Keys.Revision)
            return "etcdserver: mvcc: required revision is a future revision";
        if (revision <= cluster.Register.Compacted)
            return "etcdserver: mvcc: required revision has been compacted";
        cluster.Save(register =>
        {
            register.Members.ForEach(slot => slot.Unused += register.History);
            (register.History, register.Compacted) = (0, revision);
        });
        return null;
    }

    public void Defragment(ulong member) => cluster.Save(_ => SlotOf(member)?.Unused = 0);

    /// <summary>The next write raises the alarm again if a running member is still too large.</summary>
    public void Disarm()
    {
        var isTooLarge = cluster.Running.Any(member => SizeOf(member.Id) >= Quota);
        cluster.Save(register => register.HasAlarm = isTooLarge);
    }

    private EtcdCluster.Slot? SlotOf(ulong member) => cluster.Register.Members.Find(slot => slot.Id == member);
}
