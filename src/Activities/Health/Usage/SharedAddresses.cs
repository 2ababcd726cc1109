using k8s.Models;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Health.Traffic;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Ingress;
using Masterplan.Activities.Nodes.Files;

namespace Masterplan.Activities.Health.Usage;

/// <summary>Finds the addresses and host ports that have two holders. Kubernetes prevents only some of these pairs.</summary>
internal sealed class SharedAddresses(
    ClusterPlan plan, IReadOnlyList<V1Node> nodes, IReadOnlyList<V1Pod> pods, IReadOnlyList<JsonObject> services)
{
    /// <summary>A pod that is ending may have given its address back.</summary>
    private IEnumerable<V1Pod> Running => pods.Where(pod => pod.DeletionTimestamp() is null && PodList.HasOwnAddress(pod));

    public IEnumerable<ObjectReport> FindAll() => OfAddresses().Concat(OfPorts());

    private static string? AddressOf(V1Node node) => node.Status?.Addresses?.FirstOrDefault(one => one.Type == "InternalIP")?.Address;

    private static string PortOf(string number, string? protocol) =>
        $"{number}/{(string.IsNullOrEmpty(protocol) ? "tcp" : protocol.ToLowerInvariant())}";

    private IEnumerable<ObjectReport> OfAddresses()
    {
        var ofNodes = nodes.Select(node => new Holder(AddressOf(node), new("node", "", node.Name()), node.Name()));
        var ofServices = services.Select(service => new Holder(service.String("spec.clusterIP"), ReportedObject.Of("service", service)));
        var ofPods = Running.Select(pod => new Holder(pod.Status.PodIP, ReportedObject.Of(pod), pod.Spec.NodeName));
        return
            from holder in ofNodes.Concat(ofServices).Concat(ofPods)
            where holder.Place is not (null or "" or "None")
            group holder by holder.Place into same
            where same.Skip(1).Any()
            let last = same.Last()
            let cause = $"The {same.First().Subject} and the {last.Subject} both have the address {same.Key}."
            select new ObjectReport(ReportKind.SharedAddress, last.Subject, cause) { Node = last.Node };
    }

    /// <summary>The packets for a host port or an external IP are redirected before the node's own programs get them.</summary>
    private IEnumerable<ObjectReport> OfPorts()
    {
        var nodePorts =
            from service in services
            from port in service.Fields("spec.ports")
            where port["nodePort"] is not null
            select (Port: PortOf(port.String("nodePort"), port.String("protocol")), Title: $"the {ReportedObject.Of("service", service)}");
        var ofServices = nodePorts.DistinctBy(held => held.Port).ToList();
        foreach (var claims in HostPorts().Concat(ExternalPorts()).GroupBy(claim => claim.Node!))
        {
            var taken = PortsOfPrograms(claims.Key);
            ofServices.ForEach(held => taken.TryAdd(held.Port, held.Title));
            foreach (var claim in claims.Distinct())
            {
                if (taken.TryAdd(claim.Place!, $"the {claim.Subject}"))
                    continue;

                var cause = $"The {claim.Subject} takes port {claim.Place} of '{claim.Node}', which belongs to {taken[claim.Place!]}.";
                yield return new(ReportKind.SharedPort, claim.Subject, cause) { Node = claim.Node };
            }
        }
    }

    private IEnumerable<Holder> HostPorts() =>
        from pod in Running
        from port in pod.Spec.Containers.SelectMany(container => container.Ports ?? [])
        where port.HostPort > 0 && (port.HostIP is null or "" or "0.0.0.0" || port.HostIP == pod.Status.HostIP)
        select new Holder(PortOf($"{port.HostPort}", port.Protocol), ReportedObject.Of(pod), pod.Spec.NodeName);

    private IEnumerable<Holder> ExternalPorts() =>
        from service in services
        from address in service.Strings("spec.externalIPs")
        join node in nodes on address equals AddressOf(node)
        from port in service.Fields("spec.ports")
        select new Holder(PortOf(port.String("port"), port.String("protocol")), ReportedObject.Of("service", service), node.Name());

    private Dictionary<string, string> PortsOfPrograms(string node)
    {
        var taken = ExposedServices.TakenPorts(plan);
        if (plan.FindNode(node)?.Role != NodeRole.Master)
            return taken;

        // Ingress does not use the masters.
        taken.Remove("80/tcp");
        taken.Remove("443/tcp");
        taken[$"{plan.Spec.Kubernetes.ApiPort}/tcp"] = "the API server";
        foreach (var port in EtcdCluster.All.SelectMany(etcd => new[] { etcd.ClientPort, etcd.PeerPort }))
            taken[$"{port}/tcp"] = "etcd";

        return taken;
    }

    /// <summary>The place is an address, or a port as in 80/tcp.</summary>
    private sealed record Holder(string? Place, ReportedObject Subject, string? Node = null);
}
