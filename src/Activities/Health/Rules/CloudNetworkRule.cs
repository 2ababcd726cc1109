using Masterplan.Activities.Cloud;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Health;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Health.Rules;
using Masterplan.Activities.Kubernetes.Ingress;
using Masterplan.Exoscale.SecurityGroups;

[assembly: HealthRule(typeof(CloudNetworkRule), rank: 13)]

namespace Masterplan.Activities.Health.Rules;

/// <summary>
/// The security groups have their rules and members, and the private network has its nodes.
/// </summary>
internal sealed class CloudNetworkRule : IHealthRule
{
    private const string Title = "A security group was changed";

    public SnapshotParts Needs => SnapshotParts.Drift;

    public IEnumerable<Condition> Judge(ClusterSnapshot snapshot)
    {
        if (snapshot.Drift.Cloud.Value is not { } cloud)
            yield break;

        var made = snapshot.Held
            .Where(entry => entry is { Kind: ResourceKinds.SecurityGroup, IsMade: true })
            .Select(entry => entry.Name);
        foreach (var group in snapshot.Plan.Groups.IntersectBy(made, one => one.Name))
            yield return OfGroup(snapshot, cloud, group);
        if (cloud.Network is { } network)
            yield return OfNetwork(snapshot, cloud, network);
    }

    private static Condition OfNetwork(ClusterSnapshot snapshot, CloudState cloud, Guid id)
    {
        var network =
            new Condition("cloud/private-network", "private-network") { Breaks = Effects.OfNetwork };
        var detached = cloud.Machines
            .Where(one => one.Instance.PrivateNetworks.All(attached => attached.Id != id))
            .Select(one => one.Node.Name)
            .ToList();
        if (detached.Count == 0)
            return network.Holds();

        var cause = $"The private network is not attached to {DriftConditions.Names(detached)}.";
        return network.Drifts(snapshot, "A node has left its network", cause, "attaches it");
    }

    private static Condition OfGroup(ClusterSnapshot snapshot, CloudState cloud, PlannedGroup planned)
    {
        var group =
            new Condition($"cloud/security-group/{planned.Name}", "security-group") { Breaks = Effects.OfNetwork };
        var subject = $"The security group '{planned.Name}'";
        if (cloud.Groups.FirstOrDefault(one => one.Name == planned.Name) is not { } found)
            return group.Drifts(snapshot, Title, $"{subject} was deleted.", "creates it");

        var strays = cloud.Machines
            .Where(one => one.Node.Role == planned.Role && !one.Instance.IsPrivate)
            .Where(one => one.Instance.SecurityGroups.All(joined => joined.Id != found.Id))
            .Select(one => one.Node.Name)
            .ToList();
        if (strays.Count > 0)
        {
            var cause = $"{subject} is not attached to {DriftConditions.Names(strays)}.";
            return (group with { Nodes = strays }).Drifts(snapshot, Title, cause, "attaches it");
        }

        var (missing, surplus) = SecurityRules.Compare(planned, found.Rules);
        var lost = missing.Where(rule => !IsPending(rule.Description)).ToList();
        var closed = planned.Role == NodeRole.Worker ? ClosedPorts(cloud, found) : [];
        group = group with { Breaks = [.. lost.SelectMany(rule => EffectsOf(snapshot.Plan, rule))] };
        if (lost.Select(rule => rule.Description).Concat(closed).ToList() is [_, ..] names)
            return group.Drifts(
                snapshot, Title, $"{subject} lacks {DriftConditions.Names(names)}.", "restores its rules");

        var limit = surplus.FirstOrDefault(rule => rule.FlowDirection == FlowDirection.Egress);
        if (limit is null || IsPending(limit.Description ?? "") || found.Rules.Any(SecurityRules.OpensEgress))
            return group.Holds();

        var blocking =
            $"{subject} has the egress rule '{SecurityRules.NameOf(limit)}', which blocks other traffic.";
        return (group with { Breaks = Effects.OfNetwork })
            .Drifts(snapshot, Title, blocking, "removes that rule");

        bool IsPending(string rule) => snapshot.Drift.Pending.Contains(new(planned.Name, rule));
    }

    /// <summary>A Service's companion gets a port only after that port was opened.</summary>
    private static IEnumerable<string> ClosedPorts(CloudState cloud, SecurityGroup workers)
    {
        var open = workers.Rules.Select(rule => $"{rule.StartPort}/{rule.Protocol}");
        return
            from service in cloud.Published
            from port in service.Ports.Intersect(new ExposedService(service.Companion!).Ports)
            where !open.Contains(port, StringComparer.OrdinalIgnoreCase)
            select $"{SecurityRules.OfServices}{service.Id} {port}";
    }

    private static IReadOnlyList<string> EffectsOf(ClusterPlan plan, PlannedRule rule) => rule switch
    {
        { SourceGroup: not null } or { IsEgress: true } => Effects.OfNetwork,
        { StartPort: 22 } => ["ssh"],
        { StartPort: 80 or 443 } => Effects.OfIngressAddress,
        _ when rule.StartPort == plan.Spec.Kubernetes.ApiPort => Effects.OfApiAddress,
        _ => [],
    };
}
