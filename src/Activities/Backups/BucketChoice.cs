using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Backups;

/// <summary>Without a bucket, the loss of Masterplan's host loses a cluster's keys. So a new cluster must choose.</summary>
internal static class BucketChoice
{
    private const string Path = "backup.bucket";

    public static void Demand(IClouds clouds, ResolvedSpec next)
    {
        if (clouds.IsRehearsal || ClusterSpecReader.Bind(next.Yaml, next.Spec.Name, isStored: true).Written.Contains(Path))
            return;

        const string Problem = "Name a bucket, so that the cluster survives the loss of this host. To accept that risk, write ''.";
        throw new ConfigurationException($"The spec of cluster '{next.Spec.Name}'", Path, Problem);
    }
}
