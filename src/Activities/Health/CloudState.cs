using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Ingress;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Exoscale.ElasticIps;
using Masterplan.Exoscale.Instances;
using Masterplan.Exoscale.SecurityGroups;

namespace Masterplan.Activities.Health;

/// <summary>The cluster's resources as the cloud has them.</summary>
internal sealed record CloudState
{
    private const int AtOnce = 16;

    public IReadOnlyList<ElasticIp> Addresses { get; init; } = [];

    public IReadOnlyList<SecurityGroup> Groups { get; init; } = [];

    /// <summary>The running instances of the built nodes.</summary>
    public IReadOnlyList<(PlannedNode Node, Instance Instance)> Machines { get; init; } = [];

    /// <summary>The Services of type LoadBalancer that show an address to their users.</summary>
    public IReadOnlyList<ExposedService> Published { get; init; } = [];

    /// <summary>The private network between the nodes, if the spec names one.</summary>
    public Guid? Network { get; init; }

    public static async Task<CloudState> ReadAsync(
        ClusterScope scope, KubernetesApi? api, ClusterSnapshot snapshot)
    {
        var addresses = scope.Cloud.ElasticIps.ListAsync(scope.CancellationToken);
        var groups = GroupsAsync(scope, snapshot);
        var machines = MachinesAsync(scope, snapshot);
        await Task.WhenAll(addresses, groups, machines);
        return new()
        {
            Addresses = await addresses,
            Groups = await groups,
            Machines = await machines,
            Published = api is null ? [] : await PublishedAsync(scope, api, snapshot),
            Network = await NetworkAsync(scope),
        };
    }

    private static async Task<SecurityGroup[]> GroupsAsync(ClusterScope scope, ClusterSnapshot snapshot)
    {
        var (groups, token) = (scope.Cloud.SecurityGroups, scope.CancellationToken);
        var ids = snapshot.Held.Select(entry => entry.ResourceId);
        var own = (await groups.ListAsync(token)).IntersectBy(ids, group => $"{group.Id}");
        return await Task.WhenAll(own.Select(group => groups.GetAsync(group.Id, token)));
    }

    private static async Task<List<(PlannedNode, Instance)>> MachinesAsync(
        ClusterScope scope, ClusterSnapshot snapshot)
    {
        var haveWorkersAddresses = snapshot.Held.Any(entry =>
            entry.Kind == ResourceKinds.ElasticIp && entry.Name != scope.Plan.ElasticIpDescription);
        var running =
            from node in snapshot.Built
            join entry in snapshot.Held on node.Name equals entry.Name
            join listed in snapshot.Instances.Value! on entry.ResourceId equals $"{listed.Id}"
            where listed.State.IsPoweredOn()
            select CompleteAsync(node, listed);

        var machines = new List<(PlannedNode, Instance)>();
        foreach (var some in running.Chunk(AtOnce))
            machines.AddRange(await Task.WhenAll(some));
        return machines;

        // Lists do not show which elastic IPs an instance has.
        async Task<(PlannedNode, Instance)> CompleteAsync(PlannedNode node, Instance listed) =>
            node.Role == NodeRole.Master || haveWorkersAddresses
                ? (node, await scope.Cloud.Instances.GetAsync(listed.Id, scope.CancellationToken))
                : (node, listed);
    }

    private static async Task<List<ExposedService>> PublishedAsync(
        ClusterScope scope, KubernetesApi api, ClusterSnapshot snapshot)
    {
        var prefix = scope.Plan.ServiceIpPrefix;
        if (!snapshot.Held.Any(entry => entry.Name.StartsWith(prefix, StringComparison.Ordinal)))
            return [];

        var services = await ExposedServices.ListAsync(api, scope.CancellationToken);
        return
        [
            .. from service in ExposedServices.Decide(scope.Plan, services)
               where service is { Refusal: null, Companion: not null }
               where service.Live["status"]?["loadBalancer"]?["ingress"] is not null
               select service,
        ];
    }

    private static async Task<Guid?> NetworkAsync(ClusterScope scope)
    {
        if (scope.Plan.Spec.Network.Private is not { Length: > 0 } name)
            return null;

        var networks = await scope.Cloud.PrivateNetworks.ListAsync(scope.CancellationToken);
        return networks.FirstOrDefault(network => network.Name == name)?.Id;
    }
}
