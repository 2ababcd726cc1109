using Masterplan.Rehearsal.Kubernetes.Api;
using Masterplan.Rehearsal.Kubernetes.Objects;

namespace Masterplan.Rehearsal.Kubernetes.Access;

/// <summary>The rules of Kubernetes' admission plugin for the pods and tokens that a kubelet creates.</summary>
internal static class NodeRestriction
{
    private const string Prefix = "system:node:";

    public static JsonObject Admit(Registry objects, UserInfo user, AccessRequest request, JsonObject body)
    {
        if (!user.Name.StartsWith(Prefix, StringComparison.Ordinal))
            return body;
        var node = user.Name[Prefix.Length..];
        var fault = (request.Resource, request.Subresource) switch
        {
            ("pods", "") => MirrorFault(node, objects.Find("nodes", "", node)?.Uid(), body),
            ("serviceaccounts", "token") => TokenFault(objects.PodsOn(node), body.At("spec", "boundObjectRef")),
            _ => null,
        };
        return fault is null ? body : throw new ApiException(403, "Forbidden", $"node \"{node}\" {fault}");
    }

    private static string? MirrorFault(string node, string? uid, JsonObject pod) =>
        !pod.IsMirror() || pod.NodeName() != node ? "can only create mirror pods with spec.nodeName set to itself"
        : pod.Owners().ToList() is [var owner] && owner.Flag("controller") && Names(owner, "Node", node, uid) ? null
        : "can only create pods with an owner reference set to itself";

    private static string? TokenFault(IEnumerable<JsonObject> pods, JsonNode? bound) =>
        pods.Any(pod => Names(bound, "Pod", pod.Name(), pod.Uid())) ? null : "requested token not bound to a pod on itself";

    private static bool Names(JsonNode? reference, string kind, string name, string? uid) => uid is not null
        && (reference.Text("apiVersion"), reference.Text("kind"), reference.Text("name"), reference.Text("uid")) == ("v1", kind, name, uid);
}
