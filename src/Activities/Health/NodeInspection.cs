using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Health;

/// <summary>A closer look at a node than gates need.</summary>
internal sealed record NodeInspection(string Node, Observed<NodeVitals> Vitals, Observed<ChangedFiles> Files)
{
    private const int AtOnce = 32;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    public static async Task<List<NodeInspection>> ReadAllAsync(ClusterScope scope, ClusterSnapshot snapshot)
    {
        // Rendering would create the secrets that are missing.
        var canRender = scope.Secrets.Missing(scope.Cluster).Count == 0;
        var readings =
            from node in snapshot.Built
            where snapshot.FactsOf(node.Name) is { Unread.Count: 0 }
            select ReadAsync(scope, node.Name, canRender);

        var inspections = new List<NodeInspection>();
        foreach (var some in readings.Chunk(AtOnce))
            inspections.AddRange(await Task.WhenAll(some));
        return inspections;
    }

    private static async Task<NodeInspection> ReadAsync(ClusterScope scope, string name, bool canRender)
    {
        var vitals = Observed.ReadAsync(scope, $"The limits of '{name}'", Patience, async own =>
        {
            await using var node = await own.OpenAsync(name);
            return await NodeVitals.ReadAsync(node, own.CancellationToken);
        });
        if (!canRender)
            return new(name, await vitals, new(null, "The secret store lacks keys of the cluster."));

        var files = await Observed.ReadAsync(scope, $"The files of '{name}'", Patience, async own =>
        {
            var desired = await own.ConfigurationAsync(name);
            await using var node = await own.OpenAsync(name);
            return ChangedFiles.Of(desired, await node.InspectAsync(desired.Paths, own.CancellationToken));
        });
        return new(name, await vitals, files);
    }
}

/// <param name="Paths">The files whose content is not that of the spec.</param>
/// <param name="IsDamage">False if a newer spec or an unfinished change may be the reason.</param>
internal sealed record ChangedFiles(IReadOnlyList<string> Paths, bool IsDamage)
{
    /// <summary>
    /// Masterplan changes these only together with a unit or manifest, which has their hash.
    /// </summary>
    private static readonly string[] Hashed =
    [
        NodePaths.Kubernetes, NodePaths.InfraEtcdPki, NodePaths.FlanneldPki, NodePaths.KubeletConfig,
        NodePaths.KubeProxyConfig, NodePaths.ContainerdConfig, NodePaths.CniConfig,
    ];

    public static ChangedFiles Of(NodeConfiguration desired, IReadOnlyDictionary<string, FileFact> found)
    {
        var changed = desired.AllFiles.Where(file => !SharedKeys.Has(found, file)).ToList();
        var areProgramsCurrent = changed.TrueForAll(desired.Files.Contains);
        var paths = changed.ConvertAll(file => file.Path);
        return new(paths, IsDamage: areProgramsCurrent && paths.Exists(IsHashed));
    }

    private static bool IsHashed(string path) =>
        Hashed.Any(prefix => path.StartsWith(prefix, StringComparison.Ordinal));
}
