using k8s.Models;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Kubernetes.Workloads;

/// <summary>
/// The API server's dry run knows neither the range of node ports nor the run's other Services.
/// </summary>
internal static class NodePortCheck
{
    private const string Kind = "Service";
    private const int First = 30000;
    private const int Last = 32767;

    public static async Task<Hindrance?> FindAsync(ClusterScope scope, KubernetesApi api, JsonObject item)
    {
        var (own, ports) = (FutureCluster.IdOf(item), PortsOf(item).ToList());
        if (own.Kind != Kind || ports.Count == 0)
            return null;
        if (ports.FindAll(port => port is < First or > Last) is [var outside, ..])
            return new($"its node port {outside} is not between {First} and {Last}");

        var moment = FutureCluster.Now(scope);
        var services = await api.ItemsAsync(ApiPath.List<V1Service>(), scope.CancellationToken);

        // The ingress controllers hand their ports over to each other.
        if (moment.Find(own) is { IsOfAddOn: true })
            services = [.. services.Where(service => !service.IsAppliedByUs())];

        var taken =
            from other in moment.Over(Kind, services)
            let id = FutureCluster.IdOf(other) with { Kind = Kind }
            where id != own
            from port in PortsOf(other).Intersect(ports)
            select new Hindrance($"its node port {port} belongs to {id}", moment.Knows(id.Namespace));
        return taken.FirstOrDefault();
    }

    private static IEnumerable<int> PortsOf(JsonObject service) => service.Fields("spec.ports")
        .Select(port => port.Integer("nodePort") ?? 0)
        .Append(service.Integer("spec.healthCheckNodePort") ?? 0)
        .Where(port => port != 0);
}
