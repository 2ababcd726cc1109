using k8s.Models;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Kubernetes.Marks;

internal static class Cordon
{
    public const string Annotation = "masterplan/cordoned-by";

    public static async Task AddAsync(ClusterScope scope, KubernetesApi api, V1Node node)
    {
        var name = node.Metadata.Name;
        BodyReservations.Of(scope)?.Note(name);
        if (await HoldsAsync(scope, node))
            return;

        await scope.ChangeAsync([Adding(name)], () => TryAddAsync(scope, api, node), isMade => isMade);
    }

    public static async Task<bool> RemoveAsync(
        KubernetesApi api, V1Node node, CancellationToken cancellationToken)
    {
        if (node.Metadata.Annotations?.ContainsKey(Annotation) != true)
            return false;

        var patch = OutOfService.Remove(Patch(false, null), node);
        await api.PatchAsync(ApiPath.Of<V1Node>(node.Metadata.Name), patch, cancellationToken);
        return true;
    }

    /// <summary>False if somebody else was faster. Without the resourceVersion, their cordon would become ours to remove.</summary>
    private static async Task<bool> TryAddAsync(ClusterScope scope, KubernetesApi api, V1Node node)
    {
        var (path, patch) = (ApiPath.Of<V1Node>(node.Name()), Patch(true, scope.Run));
        patch["metadata"]!["resourceVersion"] = node.ResourceVersion();
        if (await api.TryPatchAsAsync(KubernetesApi.FieldManager, path, patch, scope.CancellationToken))
            return true;

        if (await api.NodeAsync(node.Name(), scope.CancellationToken) is not { } current || await HoldsAsync(scope, current))
            return false;
        if (current.ResourceVersion() != node.ResourceVersion())
            return await TryAddAsync(scope, api, current);

        // The conflict has another cause, such as a webhook. This request reports it.
        await api.PatchAsync(path, patch, scope.CancellationToken);
        return true;
    }

    /// <summary>
    /// The cordon of an ended run may be removed at any moment, so the next drain takes it over.
    /// </summary>
    private static async Task<bool> HoldsAsync(ClusterScope scope, V1Node node)
    {
        if (!node.IsCordoned())
            return false;
        if (node.GetAnnotation(Annotation) is not { } owner || owner == scope.Run)
            return true;

        var changes = scope.FindService<IUnreservedChanges>();
        return changes is null || await changes.IsReservedAsync(owner, scope.CancellationToken);
    }

    internal static Change Adding(string node) => Change.Of(Verbs.Cordon, Subjects.Node, node);

    internal static Change Removing(string node) => Change.Of(Verbs.Uncordon, Subjects.Node, node);

    internal static JsonObject Patch(bool unschedulable, string? run) => new()
    {
        ["metadata"] = new JsonObject { ["annotations"] = new JsonObject { [Annotation] = run } },
        ["spec"] = new JsonObject { ["unschedulable"] = unschedulable ? true : null },
    };
}
