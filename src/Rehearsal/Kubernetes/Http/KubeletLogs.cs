using Masterplan.Rehearsal.Kubernetes.Access;
using Masterplan.Rehearsal.Kubernetes.Api;
using Masterplan.Rehearsal.Kubernetes.Objects;

namespace Masterplan.Rehearsal.Kubernetes.Http;

/// <summary>The way from an API server to the log of a static pod. The log itself is empty.</summary>
internal static class KubeletLogs
{
    private static readonly UserInfo Client = new("kube-apiserver-kubelet-client", ["system:authenticated"]);

    /// <summary>False for any other pod. Throws if the kubelet does not serve the log.</summary>
    public static bool Serves(ApiServer server, RequestInfo info)
    {
        var pod = server.Cluster.Objects.Get(Catalogue.Of("pods"), info.Scope, info.Name);
        if (!pod.IsMirror() || pod.NodeName() is null)
            return false;

        Reach(server, pod, "get");
        return true;
    }

    /// <summary>Throws unless the pod's kubelet accepts a request of this API server.</summary>
    public static void Reach(ApiServer server, JsonObject pod, string verb)
    {
        var node = pod.NodeName() ?? throw ApiException.BadRequest($"pod {pod.Name()} does not have a host assigned");
        if (!server.Cluster.IsKubeletAlive(node))
            throw new ApiException(500, "InternalError", $"dial tcp {node}:10250: connection refused");
        if (server.Allows(Client, new(verb, "", "nodes", "proxy", "", node)))
            return;

        var request = $"user={Client.Name}, verb={verb}, resource=nodes, subresource=proxy";
        throw new ApiException(403, "Forbidden", $"Forbidden ({request})");
    }
}
