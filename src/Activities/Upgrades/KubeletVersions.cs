using k8s.Models;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Upgrades;

internal static class KubeletVersions
{
    /// <summary>
    /// The Ready nodes that report another version. A node that is away is left to its repair.
    /// </summary>
    public static async Task<List<string>> LackingAsync(ClusterScope scope, string version)
    {
        var api = await scope.AnyApiServerAsync();
        var lacking = (await api.NodesAsync(scope.CancellationToken))
            .Where(node => node.IsReady() && node.KubeletVersion() != version)
            .Select(node => node.Name());
        return [.. scope.Plan.AllNodes.Select(node => node.Name).Intersect(lacking)];
    }
}
