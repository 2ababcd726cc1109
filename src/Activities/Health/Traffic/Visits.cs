using k8s.Models;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.AddOns;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Health.Traffic;

/// <summary>
/// The requests of visitors, and those of pods to the outside.
/// Nodes send them with their test traffic, so this host's firewall has no say.
/// A master holds no elastic IP of ingress or of a Service, so its requests take the way of a visitor's.
/// </summary>
internal sealed class Visits
{
    /// <summary>The control of a load balancer or a port of a node: its Service at the cluster IP, or its pod.</summary>
    public const string Backend = "backend";

    private readonly List<TrafficPath> _untested = [];

    public List<TrafficTest> Tests { get; } = [];

    public static bool Includes(TrafficPath path) => path.Kind
        is UsageKinds.IngressAddress or UsageKinds.Route or UsageKinds.Outbound or UsageKinds.OutsideName
        or UsageKinds.LoadBalancer or UsageKinds.NodePort or UsageKinds.HostPort or Backend;

    public static async Task<Visits> PlanAsync(ClusterScope scope, KubernetesApi api, TrafficTargets targets, IReadOnlyList<V1Pod>? pods)
    {
        var visits = new Visits();
        if (pods is not null)
            visits.Tests.AddRange(await NodePorts.PlanAsync(scope, api, targets, pods));

        visits.Tests.AddRange(targets.OutsideNames());
        var workers = targets.Nodes.Where(targets.IsWorker).ToList();
        if (workers.Count == 0)
            return visits;

        visits.PlanOutbound(targets, workers);
        if (scope.Plan.Spec.AddOns.Ingress != IngressRules.None)
        {
            visits.Tests.AddRange(workers.SelectMany(worker => ToWorker(scope.Plan.Spec, targets, worker)));
            if (await WhyNoPageAsync(scope, api) is { } reason)
                visits._untested.Add(new("", "", UsageKinds.Route, TrafficPath.NotTested, reason));
            else
                visits.Tests.AddRange(workers.Select(targets.RouteThrough));
        }

        if (targets.Nodes.Except(workers).FirstOrDefault() is not { } master)
            return visits;

        foreach (var entry in await scope.HeldAsync())
        {
            if (entry is { Kind: ResourceKinds.ElasticIp, Address: not null })
                visits.Tests.AddRange(await ToElasticIpAsync(scope, api, master, entry));
        }

        return visits;
    }

    /// <summary>Turns the error of each failing test into a sentence.</summary>
    public List<TrafficPath> Judge(IReadOnlyList<(TrafficTest Test, TrafficPath Path)> results)
    {
        var judged =
            from result in results
            where result.Path.Kind != Backend
            let path = result.Path.Result == TrafficPath.Fails ? Explain(result.Test, result.Path) : result.Path
            select path.Kind is UsageKinds.NodePort or UsageKinds.HostPort ? path with { To = path.From } : path;
        return [.. _untested, .. judged];

        TrafficPath Explain(TrafficTest test, TrafficPath path) => path switch
        {
            { Kind: UsageKinds.Route } when path.Detail.Split(' ') is ["status", ['3', ..] or "401"] =>
                path.Skipped($"The ingress controller answers the probe's page with {path.Detail}."),
            { Kind: UsageKinds.Route } =>
                path.Failed($"Ingress on '{path.To}' does not route to the probe's page: {path.Detail}."),
            { Kind: UsageKinds.Outbound } => path.Failed(
                $"Pods on '{path.From}' do not reach {test.Address}, outside their network: {path.Detail}."),
            { Kind: UsageKinds.OutsideName } => path.Failed(
                $"CoreDNS on '{path.From}' resolves no outside name, although the node's own resolver answers: {path.Detail}."),
            { Kind: UsageKinds.LoadBalancer or UsageKinds.NodePort } when !HasBackend(path) =>
                path.Skipped($"Service '{path.To}' does not answer at its cluster IP either."),
            { Kind: UsageKinds.HostPort } when !HasBackend(path) => path.Skipped($"The pod '{path.To}' does not listen at its port."),
            { Kind: UsageKinds.NodePort or UsageKinds.HostPort } =>
                path.Failed($"'{path.To}' does not answer at {test.Address}, its port on '{path.From}': {path.Detail}."),
            { Kind: UsageKinds.LoadBalancer } =>
                path.Failed($"Service '{path.To}' does not answer at {test.Address}: {path.Detail}."),
            _ => path.Failed($"Ingress does not answer at {PlaceOf(test)}: {path.Detail}."),
        };

        bool HasBackend(TrafficPath path) => results.Any(result =>
            result.Path is { Kind: Backend, Result: TrafficPath.Works } && (result.Path.From, result.Path.To) == (path.From, path.To));
    }

    private static string PlaceOf(TrafficTest test) => test.Address == $"http://{test.To}"
        ? $"its elastic IP {test.To}"
        : $"{test.Address} of '{test.To}'";

    /// <summary>A node masquerades a pod's request to another node as it does one to the internet.</summary>
    private void PlanOutbound(TrafficTargets targets, List<string> workers)
    {
        foreach (var worker in workers)
        {
            var path = new TrafficPath(worker, worker, UsageKinds.Outbound, TrafficPath.NotTested);
            if (targets.PodOn(worker) is not { } pod)
                _untested.Add(path.Skipped("A worker runs no pod of the probe, CoreDNS or ingress."));
            else if (targets.NextTo(worker).FirstOrDefault() is not { } other)
                _untested.Add(path.Skipped("No second node is Ready to receive the request."));
            else
                Tests.Add(new(worker, worker, UsageKinds.Outbound, targets.AddressOf(other), pod));
        }
    }

    /// <summary>Older settings do not open these ports to other nodes.</summary>
    private static TrafficTest[] ToWorker(ClusterSpec spec, TrafficTargets targets, string worker)
    {
        var sender = spec.ConnectsNodes() ? targets.NextTo(worker).LastOrDefault(worker) : worker;
        var address = targets.AddressOf(worker);
        return
        [
            new(sender, worker, UsageKinds.IngressAddress, $"http://{address}"),
            new(sender, worker, UsageKinds.IngressAddress, $"https://{address}"),
        ];
    }

    private static async Task<string?> WhyNoPageAsync(ClusterScope scope, KubernetesApi api)
    {
        if (!AddOn.Named(ProbePageAddOn.Id).IsWanted(scope.Plan.Spec))
            return "The probe's page needs settingsVersion 8, addOns.trafficProbe and addOns.coreDns.";

        return await api.GetAsync(ProbePageAddOn.Ingress, scope.CancellationToken) is null
            ? $"The probe's Ingress is missing. `masterplan bootstrap {scope.Cluster}` installs it."
            : null;
    }

    private static async Task<TrafficTest[]> ToElasticIpAsync(
        ClusterScope scope, KubernetesApi api, string master, LedgerEntry entry)
    {
        var (plan, address) = (scope.Plan, entry.Address!);
        if (entry.Name == plan.IngressIpDescription && plan.Spec.AddOns.IngressElasticIp)
            return [new(master, address, UsageKinds.IngressAddress, $"http://{address}")];
        if (!entry.Name.StartsWith(plan.ServiceIpPrefix, StringComparison.Ordinal))
            return [];

        var id = entry.Name[plan.ServiceIpPrefix.Length..];
        var path = ApiPath.Of<V1Service>(space: id.Split('/')[0], name: id.Split('/')[^1]);
        var service = await api.GetAsync(path, scope.CancellationToken);
        var port = service.Fields("spec.ports").FirstOrDefault(one => one.String("protocol") is "TCP" or "");

        // A refused or deleted Service shows no address.
        if (port is null || service.String("status.loadBalancer.ingress.ip") != address)
            return [];

        return
        [
            new(master, id, UsageKinds.LoadBalancer, $"{address}:{port["port"]}"),
            new(master, id, Backend, $"{service.String("spec.clusterIP")}:{port["port"]}"),
        ];
    }
}
