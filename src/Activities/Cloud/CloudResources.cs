using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale;
using Masterplan.Exoscale.ElasticIps;
using Masterplan.Exoscale.Iam;
using Masterplan.Exoscale.Instances;

namespace Masterplan.Activities.Cloud;

internal static class CloudResources
{
    public sealed record Found(string Kind, string Id, string Name);

    public static IReadOnlyList<string> Kinds { get; } =
    [
        ResourceKinds.Instance, ResourceKinds.ElasticIp, ResourceKinds.SecurityGroup, ResourceKinds.AntiAffinityGroup, ResourceKinds.SshKey,
        ResourceKinds.Template, ResourceKinds.ApiKey, ResourceKinds.IamRole,
    ];

    public static async Task<IReadOnlyList<Found>> OfClusterAsync(ClusterScope scope, string kind) => kind switch
    {
        ResourceKinds.Instance =>
            [.. (await InstancesAsync(scope)).Select(instance => new Found(kind, instance.Id.ToString(), instance.Name))],
        ResourceKinds.ElasticIp =>
            [.. (await ElasticIpsAsync(scope)).Select(ip => new Found(kind, ip.Id.ToString(), ip.Description ?? ""))],
        ResourceKinds.SecurityGroup => [.. (await scope.Cloud.SecurityGroups.ListAsync(scope.CancellationToken))
            .Where(scope.Owns)
            .Select(group => new Found(kind, group.Id.ToString(), group.Name))],
        ResourceKinds.AntiAffinityGroup => await AntiAffinityGroupsAsync(scope),
        ResourceKinds.SshKey => await scope.Cloud.SshKeys.FindAsync(scope.Plan.SshKeyName, scope.CancellationToken) is { } key
            && await scope.OwnsAsync(key) ? [new(kind, key.Name, key.Name)] : [],
        ResourceKinds.IamRole => [.. (await UsedIamRolesAsync(scope)).Select(role => new Found(kind, role.Id.ToString(), role.Name))],
        ResourceKinds.ApiKey => await ApiKeysAsync(scope),
        ResourceKinds.Volume or ResourceKinds.VolumeSnapshot =>
            [.. (await ClusterVolumes.ListAsync(scope.Cloud, scope.Plan, scope.CancellationToken))
            .Where(one => one.Kind == kind).Select(one => new Found(kind, one.Id.ToString(), one.Name))],
        _ => await TemplatesAsync(scope),
    };

    /// <summary>For a deletion, which forgets the ledger's entries afterwards. One short list must not leave a resource behind.</summary>
    public static async Task<IReadOnlyList<Found>> CompleteAsync(ClusterScope scope, string kind, IEnumerable<LedgerEntry> expected)
    {
        var found = await OfClusterAsync(scope, kind);
        var unlisted = expected
            .Where(entry => entry.ResourceId is not null)
            .ExceptBy(found.Select(resource => resource.Id), entry => entry.ResourceId)
            .ToList();
        if (unlisted.Count == 0 || scope.Preview is not null)
            return found;

        // The documented policy of API keys lets no anti-affinity group or template be read by its ID.
        var all = found.Union(await OfClusterAsync(scope, kind)).ToList();
        foreach (var entry in unlisted.Where(entry => entry.Kind == ResourceKinds.ApiKey))
        {
            if (await HasApiKeyAsync(scope, entry.ResourceId!))
                all.Add(new(kind, entry.ResourceId!, entry.Name));
        }

        return [.. all.DistinctBy(resource => resource.Id)];
    }

    public static async Task<IReadOnlyList<Instance>> InstancesAsync(ClusterScope scope, string? name = null) => [.. (await OwnedAsync(
        scope,
        ResourceKinds.Instance,
        [.. (await scope.Cloud.Instances.ListAsync(null, scope.CancellationToken)).Where(one => name is null || one.Name == name)],
        // An instance that is being deleted does not block its successor.
        instance => (instance.Id, instance.IsLeaving ? "" : instance.Name, instance.Labels),
        id => scope.Cloud.Instances.FindAsync(id, scope.CancellationToken), name)).OrderBy(instance => instance.CreatedAt)];

    /// <summary>A machine that a preview assumes has nothing attached.</summary>
    public static async Task<Instance> InstanceAsync(ClusterScope scope, LedgerEntry entry) => scope.IsAssumed(entry.Name)
        ? new() { Id = Guid.Parse(entry.ResourceId!), Name = entry.Name }
        : await scope.Cloud.Instances.GetAsync(Guid.Parse(entry.ResourceId!), scope.CancellationToken);

    public static async Task<IReadOnlyList<ElasticIp>> ElasticIpsAsync(ClusterScope scope)
    {
        var owned = await OwnedAsync(
            scope,
            ResourceKinds.ElasticIp,
            await scope.Cloud.ElasticIps.ListAsync(scope.CancellationToken),
            ip => (ip.Id, ip.Description ?? "", ip.Labels),
            id => scope.Cloud.ElasticIps.FindAsync(id, scope.CancellationToken));
        if (scope.Preview is not { } preview)
            return owned;
        var assumed = preview.Assumed.Where(entry => entry.Kind == ResourceKinds.ElasticIp)
            .Select(entry => new ElasticIp { Id = Guid.Parse(entry.ResourceId!), Description = entry.Name, Ip = entry.Address });
        return [.. owned.Where(ip => !preview.IsGone(ResourceKinds.ElasticIp, ip.Description ?? "")), .. assumed];
    }

    public static async Task<IReadOnlyList<IamRole>> IamRolesAsync(ClusterScope scope) => await OwnedAsync(
        scope,
        ResourceKinds.IamRole,
        await scope.Cloud.Iam.ListRolesAsync(scope.CancellationToken),
        role => (role.Id, role.Name, role.Labels),
        id => scope.Cloud.Iam.FindRoleAsync(id, scope.CancellationToken));

    /// <summary>A cluster without volumes does not need the right to list roles.</summary>
    private static async Task<IReadOnlyList<IamRole>> UsedIamRolesAsync(ClusterScope scope) =>
        scope.Plan.Spec.AddOns.Volumes || (await scope.Ledger.ListAsync(scope.Cluster, scope.CancellationToken))
            .Any(entry => entry.Kind is ResourceKinds.IamRole or ResourceKinds.ApiKey)
            ? await IamRolesAsync(scope)
            : [];

    private static async Task<IReadOnlyList<Found>> ApiKeysAsync(ClusterScope scope)
    {
        var roles = (await UsedIamRolesAsync(scope)).Select(role => role.Id).ToHashSet();
        return roles.Count == 0 ? [] : [.. (await scope.Cloud.Iam.ListKeysAsync(scope.CancellationToken))
            .Where(key => roles.Contains(key.RoleId)).Select(key => new Found(ResourceKinds.ApiKey, key.Key, key.Name))];
    }

    /// <summary>False also if the policy of Masterplan's own key lacks get-api-key.</summary>
    private static async Task<bool> HasApiKeyAsync(ClusterScope scope, string key)
    {
        try
        {
            await scope.Cloud.Iam.GetKeyAsync(key, scope.CancellationToken);
            return true;
        }
        catch (ExoscaleException refusal) when (refusal.Kind is ExoscaleErrorKind.NotFound or ExoscaleErrorKind.Credentials)
        {
            return false;
        }
    }

    // Labels can be overwritten and lists can lag, so the ledger's ids count too. Unlabelled resources may belong to anybody.
    private static async Task<IReadOnlyList<T>> OwnedAsync<T>(
        ClusterScope scope, string kind, IReadOnlyList<T> listed,
        Func<T, (Guid Id, string Name, IReadOnlyDictionary<string, string> Labels)> describe, Func<Guid, Task<T?>> find,
        string? name = null)
        where T : class
    {
        List<LedgerEntry> entries = name is null
            ? [.. (await scope.Ledger.ListAsync(scope.Cluster, scope.CancellationToken)).Where(entry => entry.Kind == kind)]
            : await scope.Ledger.FindAsync(scope.Cluster, kind, name, scope.CancellationToken) is { } named ? [named] : [];
        var known = entries.Select(entry => entry.ResourceId).OfType<string>().Select(Guid.Parse).ToHashSet();
        var owned = listed.Where(one => known.Remove(describe(one).Id) || Labels.Belongs(describe(one).Labels, scope.Cluster)).ToList();
        foreach (var id in known)
            if (await find(id) is { } unlisted)
                owned.Add(unlisted);
        var names = entries.Select(entry => entry.Name).Concat(scope.Plan.Resources.Where(one => one.Kind == kind).Select(one => one.Name));
        if (listed.Except(owned).Select(describe).FirstOrDefault(one => names.Contains(one.Name) && !one.Labels.ContainsKey(Labels.Cluster)
            && !owned.Exists(ours => describe(ours).Name == one.Name)) is { Name: not null } stranger)
            throw new ConfigurationException(
                $"The {kind} '{stranger.Name}' ({stranger.Id})", "",
                $"It has the name of one of cluster '{scope.Cluster}', but neither the id nor the label. If it is the cluster's, give it "
                    + $"the label {Labels.Cluster}={scope.Cluster}; if not, rename or delete it. Then retry the step.");
        return owned;
    }

    /// <summary>Removed workers leave groups behind that the plan no longer names.</summary>
    private static async Task<IReadOnlyList<Found>> AntiAffinityGroupsAsync(ClusterScope scope)
    {
        var names = (await scope.Ledger.ListAsync(scope.Cluster, scope.CancellationToken))
            .Where(entry => entry.Kind == ResourceKinds.AntiAffinityGroup)
            .Select(entry => entry.Name)
            .Concat(scope.Plan.AntiAffinityGroups)
            .ToHashSet(StringComparer.Ordinal);
        return [.. (await scope.Cloud.AntiAffinityGroups.ListAsync(scope.CancellationToken))
            .Where(group => names.Contains(group.Name) && scope.Owns(group))
            .Select(group => new Found(ResourceKinds.AntiAffinityGroup, group.Id.ToString(), group.Name))];
    }

    private static async Task<IReadOnlyList<Found>> TemplatesAsync(ClusterScope scope)
    {
        var entries = (await scope.Ledger.ListAsync(scope.Cluster, scope.CancellationToken))
            .Where(entry => entry.Kind == ResourceKinds.Template).ToList();
        if (entries.Count == 0)
            return [];
        return [.. (await scope.Cloud.Templates.ListAsync(Visibility.Private, cancellationToken: scope.CancellationToken))
            .Where(template => Ownership.IsOurs(template) && entries.Exists(
                entry => template.Id.ToString() == entry.ResourceId || (entry.ResourceId is null && template.Name == entry.Name)))
            .Select(template => new Found(ResourceKinds.Template, template.Id.ToString(), template.Name))];
    }
}

internal static class Labels
{
    public const string Cluster = "masterplan.cluster";
    public const string Role = "masterplan.role";
    public const string Run = "masterplan.run";

    public static Dictionary<string, string> Of(ClusterScope scope) => new() { [Cluster] = scope.Cluster, [Run] = scope.Run };

    public static bool Belongs(IReadOnlyDictionary<string, string> labels, string cluster) =>
        labels.TryGetValue(Cluster, out var owner) && owner == cluster;
}
