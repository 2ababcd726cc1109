using Masterplan.Activities.Clusters.Specs;

namespace Masterplan.Activities.Clusters.Records;

/// <summary>
/// The settings with which nodes have been healthy. Every step renders these, not those of the spec, so a bad
/// setting in the stored spec never reaches a node through a renewal, a replacement or a new worker.
/// Only a bootstrap changes them.
/// </summary>
internal sealed class AcceptedSettings
{
    /// <summary>By digest.</summary>
    public Dictionary<string, NodeSettings> Versions { get; init; } = [];

    /// <summary>The digest for each pool that has settings.</summary>
    public Dictionary<string, string> Pools { get; init; } = [];

    /// <summary>The digest for each node that is ahead of its pool.</summary>
    public Dictionary<string, string> Nodes { get; init; } = [];

    public NodeSettings Of(PlannedNode node) =>
        Nodes.TryGetValue(node.Name, out var digest) ? Versions[digest] : OfPool(node.PoolName);

    public NodeSettings OfPool(string pool) =>
        Pools.TryGetValue(pool, out var digest) ? Versions[digest] : NodeSettings.None;

    /// <summary>The nodes that lack the settings of the spec, in the order of the plan.</summary>
    public List<PlannedNode> Behind(ClusterPlan plan)
    {
        var wanted = plan.Spec.Pools()
            .ToDictionary(pool => pool.Name, pool => NodeSettings.Of(plan.Spec, pool.Pool).Digest());
        var none = NodeSettings.None.Digest();
        return [.. plan.AllNodes.Where(node => wanted[node.PoolName] != DigestOf(node))];

        string DigestOf(PlannedNode node) =>
            Nodes.GetValueOrDefault(node.Name) ?? Pools.GetValueOrDefault(node.PoolName, none);
    }

    public void Accept(PlannedNode node, NodeSettings settings) => Nodes[node.Name] = Add(settings);

    /// <summary>
    /// Once every node has the settings of the spec, new nodes get them too.
    /// Returns whether anything changed.
    /// </summary>
    public bool Complete(ClusterSpec spec)
    {
        var before = JsonSerializer.SerializeToNode(this);
        Versions.Clear();
        Pools.Clear();
        Nodes.Clear();

        foreach (var (_, name, pool) in spec.Pools())
        {
            var settings = NodeSettings.Of(spec, pool);
            if (!settings.IsSameAs(NodeSettings.None))
                Pools[name] = Add(settings);
        }

        return !JsonNode.DeepEquals(before, JsonSerializer.SerializeToNode(this));
    }

    private string Add(NodeSettings settings)
    {
        var digest = settings.Digest();
        Versions[digest] = settings;
        return digest;
    }
}
