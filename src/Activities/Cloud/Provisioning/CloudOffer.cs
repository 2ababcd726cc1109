using System.Runtime.CompilerServices;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale;
using Masterplan.Exoscale.InstanceTypes;
using Masterplan.Exoscale.PrivateNetworks;
using Masterplan.Exoscale.Quotas;

namespace Masterplan.Activities.Cloud.Provisioning;

/// <summary>What the account has for a new machine. The ids are those that the ledger uses.</summary>
internal sealed record CloudOffer(
    Quota? Instances,
    IReadOnlyList<InstanceType> Types,
    IReadOnlyList<PrivateNetwork> Networks,
    HashSet<string> Ids)
{
    /// <summary>A plan asks the cloud once for all its nodes.</summary>
    public static async Task<CloudOffer> OfAsync(ClusterScope scope)
    {
        var known = scope.Assumed<StrongBox<CloudOffer>>() ?? new();
        return known.Value ??= await ReadAsync(scope);
    }

    public async Task<List<ConfigurationFault>> FaultsOfSuccessorAsync(ClusterScope scope, PlannedNode node)
    {
        var plan = scope.Plan;
        var pool = plan.Spec.Pools().First(one => one.Pool == node.Pool).Path;
        string[] paths = [$"{pool}.instanceType", $"{pool}.privateNetworks", "network.private"];
        var faults = CloudPreflight.Types(plan, Types)
            .Concat(CloudPreflight.Networks(plan, Networks))
            .Where(fault => paths.Contains(fault.Path))
            .ToList();

        // The successor takes the place of its predecessor, so a quota that is just used up is enough.
        if (Instances is { Limit: >= 0 } quota && quota.Usage + GrowthOf(scope) > quota.Limit)
        {
            var usage = $"The quota of 'instance' is {quota.Limit} with {quota.Usage} in use.";
            faults.Add(new("", $"{usage} Have it raised, or delete other instances."));
        }

        var remedy = $"`masterplan bootstrap {plan.Name}` creates it.";
        foreach (var (kind, name) in NeedsOf(plan, node))
        {
            var id = (await scope.FindAsync(kind, name))?.ResourceId ?? "";
            if (!Ids.Contains(id) && !scope.IsAssumed(kind, name))
                faults.Add(new("", $"The {kind} '{name}' is missing. {remedy}"));
        }

        return faults;
    }

    private static async Task<CloudOffer> ReadAsync(ClusterScope scope)
    {
        var (cloud, token) = (scope.Cloud, scope.CancellationToken);
        var quotas = await cloud.Quotas.ListAsync(token);
        var types = await cloud.InstanceTypes.ListAsync(token);
        var networks = CloudPreflight.Named(scope.Plan).Any()
            ? await cloud.PrivateNetworks.ListAsync(token)
            : [];
        var templates = await cloud.Templates.ListAsync(Visibility.Private, cancellationToken: token);
        var securityGroups = await cloud.SecurityGroups.ListAsync(token);
        var antiAffinityGroups = await cloud.AntiAffinityGroups.ListAsync(token);
        var elasticIps = await cloud.ElasticIps.ListAsync(token);

        HashSet<string> ids =
        [
            .. templates.Select(template => $"{template.Id}"),
            .. securityGroups.Select(group => $"{group.Id}"),
            .. antiAffinityGroups.Select(group => $"{group.Id}"),
            .. elasticIps.Select(address => $"{address.Id}"),
        ];
        if (await cloud.SshKeys.FindAsync(scope.Plan.SshKeyName, token) is { } key)
            ids.Add(key.Name);

        var instances = quotas.FirstOrDefault(quota => quota.Resource == ResourceKinds.Instance);
        return new(instances, types, networks, ids);
    }

    private static IEnumerable<(string Kind, string Name)> NeedsOf(ClusterPlan plan, PlannedNode node)
    {
        yield return (ResourceKinds.Template, plan.TemplateOf(node));
        yield return (ResourceKinds.SshKey, plan.SshKeyName);
        yield return (ResourceKinds.SecurityGroup, ClusterPlan.GroupName(plan.Name, node.Role));
        if (node.AntiAffinityGroup is { } group)
            yield return (ResourceKinds.AntiAffinityGroup, group);
        if (node.Role == NodeRole.Master && plan.Spec.Access.ApiElasticIp)
            yield return (ResourceKinds.ElasticIp, plan.ElasticIpDescription);
    }

    /// <summary>By the earlier steps of a plan. Surge nodes take only the quota that is left.</summary>
    private static int GrowthOf(ClusterScope scope)
    {
        var created = scope.AssumedResources.Where(entry => entry.Kind == ResourceKinds.Instance);
        return created.Count(entry => scope.Plan.SpareCalled(entry.Name) is null) - scope.DeletedMachines.Count;
    }
}
