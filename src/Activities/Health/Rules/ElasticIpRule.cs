using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Health;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Health.Rules;
using Masterplan.Activities.Kubernetes.Ingress;

[assembly: HealthRule(typeof(ElasticIpRule), rank: 12)]

namespace Masterplan.Activities.Health.Rules;

/// <summary>Each elastic IP exists, checks the right port, and leads to its nodes.</summary>
internal sealed class ElasticIpRule : IHealthRule
{
    private const int HttpPort = 80;

    public SnapshotParts Needs => SnapshotParts.Drift;

    public IEnumerable<Condition> Judge(ClusterSnapshot snapshot)
    {
        if (snapshot.Drift.Cloud.Value is not { } cloud)
            return [new Condition("cloud", "cloud").Uncompared(snapshot.Drift.Cloud.Reason)];

        return
            from entry in snapshot.Held
            where entry is { Kind: ResourceKinds.ElasticIp, Address: not null }
            let use = UseOf(snapshot.Plan, cloud, entry.Name)
            where use is not null
            select Judge(snapshot, cloud, entry, use);
    }

    /// <summary>Null for an address that is about to be published or released.</summary>
    private static Use? UseOf(ClusterPlan plan, CloudState cloud, string name)
    {
        if (name == plan.ElasticIpDescription && plan.Spec.Access.ApiElasticIp)
            return new("api", "the API", NodeRole.Master, plan.Spec.Kubernetes.ApiPort, Effects.OfApiAddress);
        if (name == plan.IngressIpDescription && plan.Spec.AddOns.IngressElasticIp)
            return new("ingress", "ingress", NodeRole.Worker, HttpPort, Effects.OfIngressAddress);

        var service = cloud.Published.FirstOrDefault(one => plan.ServiceIpPrefix + one.Id == name);
        return service is null
            ? null
            : new(service.Id, service.Title, NodeRole.Worker, Port: null, Effects.OfServiceAddress);
    }

    private static Condition Judge(ClusterSnapshot snapshot, CloudState cloud, LedgerEntry entry, Use use)
    {
        var address = new Condition($"cloud/elastic-ip/{use.Id}", "elastic-ip") { Breaks = use.Breaks };
        var subject = $"The elastic IP {entry.Address} of {use.Title}";
        if (cloud.Addresses.FirstOrDefault(one => $"{one.Id}" == entry.ResourceId) is not { } found)
        {
            const string Effect = "reserves another address, which clients and DNS records then need";
            return address.Drifts(snapshot, "An address was deleted", $"{subject} was deleted.", Effect);
        }

        if (found.Healthcheck is { } check && use.Port is { } port && check.Port != port)
        {
            var wrong = $"{subject} checks port {check.Port} instead of {port}.";
            return address.Drifts(snapshot, "An address checks the wrong port", wrong, "corrects it");
        }

        var nodes =
            cloud.Machines.Where(one => one.Node.Role == use.Role && !one.Instance.IsPrivate).ToList();
        var detached = nodes.Where(one => !one.Instance.Has(found.Id)).Select(one => one.Node.Name).ToList();
        if (detached.Count == 0)
            return address.Holds();

        var cause = $"{subject} is not attached to {DriftConditions.Names(detached)}.";
        address = address.Drifts(snapshot, "An address is detached", cause, "attaches it");
        if (detached.Count == nodes.Count)
            return address;

        // A new worker gets its addresses last.
        return use.Role == NodeRole.Worker ? address.AsCare() : address with { Breaks = [] };
    }

    /// <summary>The owner of a Service may change its ports at any time, so it has no fixed one.</summary>
    private sealed record Use(
        string Id, string Title, NodeRole Role, int? Port, IReadOnlyList<string> Breaks);
}
