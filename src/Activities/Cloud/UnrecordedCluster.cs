using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale;

namespace Masterplan.Activities.Cloud;

/// <summary>
/// A cluster that runs, although this host has no records of it. New keys would lock out its nodes.
/// </summary>
internal static class UnrecordedCluster
{
    /// <summary>For a plan whose cluster is unknown here.</summary>
    public static async Task RefuseAsync(IClouds clouds, ClusterPlan plan, CancellationToken token)
    {
        if (await DescribeAsync(clouds, plan, token) is { } found)
            throw new ConfigurationException($"Cluster '{plan.Name}'", "", $"{found} {AdviceFor(plan)}");
    }

    public static string AdviceFor(ClusterPlan plan) =>
        $"{ClusterRegistry.WayToRecords(plan.Name)} A second cluster needs another name.";

    /// <summary>Null if no instance has the cluster's label.</summary>
    public static async Task<string?> DescribeAsync(IClouds clouds, ClusterPlan plan, CancellationToken token)
    {
        foreach (var zone in await ZonesAsync(clouds, plan, token))
        {
            try
            {
                var instances = await clouds.Zone(zone).Instances.ListAsync(null, token);
                if (instances.Any(one => !one.IsLeaving && Labels.Belongs(one.Labels, plan.Name)))
                    return $"It has instances in zone {zone}, but this host lacks its state and keys.";
            }
            catch (ExoscaleException) when (zone != plan.Spec.Zone)
            {
                // A key may be limited to one zone.
            }
        }

        return null;
    }

    /// <summary>Security groups belong to the whole account, so they reveal a cluster in any zone.</summary>
    private static async Task<List<string>> ZonesAsync(
        IClouds clouds, ClusterPlan plan, CancellationToken token)
    {
        var own = plan.Spec.Zone;
        var zones = await clouds.Zone(KnownZones.FirstToAsk(plan.Spec)).Zones.ListAsync(own, token);
        if (zones.All(zone => zone.Name != own))
            return [];

        var groups = await clouds.Zone(own).SecurityGroups.ListAsync(token);
        var hasGroup = groups.Any(group => plan.Groups.Any(planned => planned.Name == group.Name));
        if (!hasGroup)
            return [own];

        var all = await clouds.Zone(own).Zones.ListOwnAsync(token);
        return [own, .. all.Select(zone => zone.Name).Except([own])];
    }
}
