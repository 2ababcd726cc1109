using Masterplan.Activities.Cloud;
using Masterplan.Activities.Cloud.Provisioning;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes.Applications;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Upgrades;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Clusters.Bootstrap;

/// <summary>
/// Refuses what a bootstrap could not apply, before its spec is stored.
/// The steps refuse the same when they get there.
/// </summary>
internal static class SpecGuards
{
    public static async Task CheckAsync(ClusterScope scope, ClusterSpec? current, bool startsEmpty)
    {
        var refusals = new List<ConfigurationException>();
        foreach (var check in ChecksOf(scope, current, startsEmpty))
        {
            try
            {
                await check();
            }
            catch (ConfigurationException refusal)
            {
                refusals.Add(refusal);
            }
            catch (MasterplanException exception) when (exception is NodeException or RouteException)
            {
                // The run may be what makes the node answer again.
            }
        }

        if (refusals.Count == 0)
            return;
        if (refusals.Count == 1)
            throw refusals[0];

        var faults = refusals.SelectMany(FaultsOf).Distinct();
        throw new ConfigurationException($"The plan of cluster '{scope.Cluster}'", [.. faults]);
    }

    private static IEnumerable<Func<Task>> ChecksOf(
        ClusterScope scope, ClusterSpec? current, bool startsEmpty)
    {
        var plan = scope.Plan;
        yield return () => PreflightCloud.CheckMastersAsync(scope, startsEmpty);
        yield return () => RouteChange.CheckAsync(scope);

        // The steps of a stored spec report the rest themselves, and are retried when it is fixed.
        if (current is not null && SpecChanges.Between(current, plan.Spec).Count == 0)
            yield break;

        yield return () => ApplicationChecks.CheckAsync(scope, current);
        yield return () => RegisterSshKey.AdvanceAsync(scope);
        foreach (var name in plan.AntiAffinityGroups)
            yield return () => CreateAntiAffinityGroup.AdvanceAsync(scope, name);
        foreach (var group in plan.Groups)
            yield return () => CreateSecurityGroup.AdvanceAsync(scope, group);
        yield return () => CloudResources.InstancesAsync(scope);
        yield return () => CloudResources.ElasticIpsAsync(scope);
        yield return () => CheckRangesAsync(scope, current);

        if (current is null)
            yield break;

        foreach (var group in plan.Groups)
            yield return () => ReconcileSecurityRules.AdvanceAsync(scope, group);
        if (current.Access.ApiElasticIp)
            yield return () => DirectApi.ProveAsync(scope);
        yield return () => ChangedMachines.FindAsync(scope, plan.Masters);
        yield return () => CheckImageAsync(scope, current);
        yield return () => EtcdUpgrade.CheckAsync(scope, current, plan.Spec);
    }

    /// <summary>A fault without a field needs its subject.</summary>
    private static IEnumerable<ConfigurationFault> FaultsOf(ConfigurationException refusal) =>
        refusal.Faults is [{ Path: "" }] ? [new("", refusal.Message)] : refusal.Faults;

    /// <summary>An overlap that the cluster already has stays, because its own ranges are fixed.</summary>
    private static async Task CheckRangesAsync(ClusterScope scope, ClusterSpec? current)
    {
        var (spec, token) = (scope.Plan.Spec, scope.CancellationToken);
        var hasNetworks = spec.Network.Private.Length > 0
            || spec.Pools().Any(pool => pool.Pool.PrivateNetworks.Count > 0);
        var networks = hasNetworks ? await scope.Cloud.PrivateNetworks.ListAsync(token) : [];

        var instances = await scope.Cloud.Instances.ListAsync(cancellationToken: token);
        var addresses = instances
            .Select(instance => instance.PublicIp ?? "")
            .Where(address => address.Length > 0)
            .ToList();

        var known = current is null ? [] : AddressRanges.Faults(current, networks, addresses);
        var faults = AddressRanges.Faults(spec, networks, addresses).Except(known).ToList();
        if (faults.Count > 0)
            throw new ConfigurationException($"The spec of cluster '{scope.Cluster}'", faults);
    }

    /// <summary>A template is named after its version, and cannot be changed.</summary>
    private static async Task CheckImageAsync(ClusterScope scope, ClusterSpec current)
    {
        var (before, after) = (current.OperatingSystem, scope.Plan.Spec.OperatingSystem);
        var isOtherUrl = before.ImageUrl != after.ImageUrl;
        if (!isOtherUrl && before.ImageMd5 == after.ImageMd5)
            return;

        var template = scope.Plan.TemplateName;
        if (await scope.FindAsync(ResourceKinds.Template, template) is not { IsMade: true })
            return;

        var field = isOtherUrl ? "operatingSystem.imageUrl" : "operatingSystem.imageMd5";
        var problem = $"The template '{template}' is registered with the earlier image. "
            + "Change operatingSystem.version as well.";
        throw new ConfigurationException($"The spec of cluster '{scope.Cluster}'", field, problem);
    }
}
