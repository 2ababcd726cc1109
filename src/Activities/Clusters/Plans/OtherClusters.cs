using System.Collections.Concurrent;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Scopes;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Activities.Clusters.Plans;

/// <summary>A part of a preview: one further preview for each other cluster on which the workflow's steps work.</summary>
internal sealed class OtherClusters
{
    private readonly ConcurrentDictionary<string, Preview> _previews = new(StringComparer.Ordinal);

    /// <summary>The plan of an operation covers only its own cluster.</summary>
    public bool AreIncluded { get; set; }

    public IEnumerable<Preview> Previews => _previews.Values.OrderBy(preview => preview.Plan.Name, StringComparer.Ordinal);

    /// <summary>Null if the plan leaves the cluster out, or the cluster does not exist yet.</summary>
    public async Task<Preview?> FindAsync(string cluster, Preview first, CancellationToken token)
    {
        if (_previews.TryGetValue(cluster, out var known) || !AreIncluded)
            return known;

        var registry = first.Services.GetRequiredService<ClusterRegistry>();
        if (await registry.FindAsync(cluster, token) is null)
        {
            first.Warnings.Enqueue($"Cluster '{cluster}' does not exist. Its steps fail, unless the run creates it first.");
            return null;
        }

        var plan = await registry.PlanAsync(cluster, token);
        return _previews.GetOrAdd(cluster, await Preview.OfAsync(first.Services, plan, first.Footprint, token));
    }
}
