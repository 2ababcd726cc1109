using Masterplan.Activities.Clusters.Specs;

namespace Masterplan.Activities.Clusters.Records;

internal enum MachineChange
{
    Replacement,
    Etcd,
    Flannel,
    CniPlugins,
}

/// <summary>
/// What a changed spec asks of the machines that exist at that time. It is stored with the spec and stays due until it is done, so an
/// interrupted run is continued. A machine that differs from the spec without such a record was changed by somebody else.
/// </summary>
internal static class MachineChanges
{
    public static IEnumerable<(string Node, MachineChange Change)> Between(ClusterPlan current, ClusterPlan desired)
    {
        var (before, after) = (current.Spec, desired.Spec);
        var machines = current.AllNodes.ToDictionary(node => node.Name, ShapeOf);
        foreach (var node in desired.AllNodes.Where(node => machines.ContainsKey(node.Name)))
        {
            if (machines[node.Name] != ShapeOf(node))
                yield return (node.Name, MachineChange.Replacement);
            if (node.Role == NodeRole.Master && before.Etcd.Version != after.Etcd.Version)
                yield return (node.Name, MachineChange.Etcd);
            if (after.Network.IsFlannel() && FlannelOf(before) != FlannelOf(after))
                yield return (node.Name, MachineChange.Flannel);
            if (before.Network.CniPluginsVersion != after.Network.CniPluginsVersion)
                yield return (node.Name, MachineChange.CniPlugins);
        }

        static (string, int, bool) ShapeOf(PlannedNode node) => (node.Pool.FullInstanceType(), node.Pool.DiskGib, node.HasPublicAddress);

        static (string, string) FlannelOf(ClusterSpec spec) => (spec.Network.FlannelVersion, spec.Network.FlannelCniPluginVersion);
    }

    /// <summary>The caller saves them together with the spec. Each names its instance, so a later machine does not inherit it.</summary>
    public static async Task AddAsync(ClusterDatabase database, ClusterSpec current, ClusterSpec desired, CancellationToken token)
    {
        var changes = Between(new(current), new(desired)).ToLookup(due => due.Node, due => due.Change);
        if (changes.Count == 0)
            return;
        var instances = await database.Ledger.AsNoTracking()
            .Where(row => row.Cluster == desired.Name && row.Kind == ResourceKinds.Instance && row.ResourceId != null).ToListAsync(token);
        var types = new ClusterPlan(current).AllNodes.ToDictionary(node => node.Name, node => node.Pool.FullInstanceType());
        foreach (var instance in instances)
        {
            // The first change finds the machine as it was built.
            var built = TypeNameOf(desired.Name, instance.Name, instance.ResourceId!);
            if (changes[instance.Name].Contains(MachineChange.Replacement) && await database.Documents.FindAsync([built], token) is null)
                database.Documents.Add(new() { Name = built, Json = JsonSerializer.Serialize(types[instance.Name]) });
            foreach (var name in changes[instance.Name].Select(change => NameOf(desired.Name, instance.Name, change)))
            {
                if (await database.Documents.FindAsync([name], token) is { } known)
                    known.Json = JsonSerializer.Serialize(instance.ResourceId);
                else
                    database.Documents.Add(new() { Name = name, Json = JsonSerializer.Serialize(instance.ResourceId) });
            }
        }
    }

    public static string FolderOf(string cluster) => $"clusters/{cluster}/due/";

    public static string TypeNameOf(string cluster, string node, string instanceId) =>
        $"{FolderOf(cluster)}{node}/type-of-{instanceId}";

    public static string NameOf(string cluster, string node, MachineChange change) =>
        $"{FolderOf(cluster)}{node}/{change}";
}
