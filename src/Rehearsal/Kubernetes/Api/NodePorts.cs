using Masterplan.Rehearsal.Kubernetes.Objects;

namespace Masterplan.Rehearsal.Kubernetes.Api;

/// <summary>A node port belongs to one Service, whatever its protocol.</summary>
internal static class NodePorts
{
    public static int Free(ApiCluster cluster, JsonObject service)
    {
        var used = cluster.Objects.List("services").Append(service).SelectMany(Of).ToHashSet();
        return Enumerable.Range(30200, 2000).First(port => !used.Contains(port));
    }

    public static void Check(ApiCluster cluster, JsonObject service)
    {
        var others = cluster.Objects.List("services").Where(other => other.Uid() != service.Uid());
        var used = others.SelectMany(Of).ToHashSet();
        foreach (var (index, port) in Of(service).Index())
        {
            var isInRange = port is >= 30000 and <= 32767;
            if (port == 0 || (isInRange && !used.Contains(port)))
                continue;

            var fault = isInRange ? "already allocated" : "not in the valid range";
            var why = $"Invalid value: {port}: provided port is {fault}";
            throw ApiException.Invalid("Service", service.Name(), $"spec.ports[{index}].nodePort", why);
        }
    }

    private static IEnumerable<long> Of(JsonObject service) =>
        service.Items("spec", "ports").Select(port => port.Number("nodePort") ?? 0);
}
