namespace Masterplan.Rehearsal.Nodes.Etcd;

/// <summary>
/// All members share one keyspace. At the first write that a stopped member misses, its keys are set aside.
/// </summary>
internal sealed class MissedWrites(World world, EtcdCluster cluster)
{
    /// <summary>Called under the lock of the keyspace, which has the change already.</summary>
    public void Notice(KeyChange change)
    {
        foreach (var slot in cluster.NewlyAbsent())
        {
            var keys = cluster.Keys.WithPrefix("").Where(pair => pair.Key != change.Key).ToList();
            if (change.Before is { } before)
                keys.Add(before);

            var data = new MemberData(change.Revision - 1, keys);
            File.WriteAllBytes(FileOf(slot), JsonSerializer.SerializeToUtf8Bytes(data));
            cluster.Save(_ => slot.BehindSince = world.Now);
        }
    }

    public MemberData DataOf(string member)
    {
        if (cluster.Register.Members.Find(slot => slot.Name == member) is { BehindSince: not null } behind)
            return JsonSerializer.Deserialize<MemberData>(File.ReadAllBytes(FileOf(behind)))!;

        return new(cluster.Keys.Revision, cluster.Keys.WithPrefix(""));
    }

    private string FileOf(EtcdCluster.Slot slot) =>
        Path.Combine(EtcdCluster.FolderOf(world, cluster.Id), $"member-{slot.Id:x}.json");
}

internal sealed record MemberData(long Revision, IReadOnlyList<KeyValue> Keys);
