using k8s.Models;

namespace Masterplan.Activities.Kubernetes.Drain;

public static class Cordon
{
    public const string Annotation = "masterplan/cordoned-by";

    public static async Task AddAsync(ClusterScope scope, KubernetesApi api, V1Node node)
    {
        if (node.IsCordoned())
            return;
        var patch = Patch(true, scope.Run);
        await scope.ChangeAsync([new(ChangeKind.Api, $"Cordoning node '{node.Metadata.Name}'")],
            () => api.PatchAsync($"/api/v1/nodes/{node.Metadata.Name}", patch, scope.CancellationToken));
    }

    public static async Task<bool> RemoveAsync(KubernetesApi api, V1Node node, CancellationToken cancellationToken)
    {
        if (node.Metadata.Annotations?.ContainsKey(Annotation) != true)
            return false;
        await api.PatchAsync($"/api/v1/nodes/{node.Metadata.Name}", OutOfService.Remove(Patch(false, null), node), cancellationToken);
        return true;
    }

    internal static JsonObject Patch(bool unschedulable, string? run) => new()
    {
        ["metadata"] = new JsonObject { ["annotations"] = new JsonObject { [Annotation] = run } },
        ["spec"] = new JsonObject { ["unschedulable"] = unschedulable ? true : null },
    };
}

[Activity("Masterplan", "Kubernetes", "Keeps new pods off a node. Does nothing if the node is not registered.",
    DisplayName = "Cordon node")]
public sealed class CordonNode : NodeActivity, IPreviewed
{
    protected override async Task<Progress> AttemptAsync(ClusterScope scope, string name)
    {
        var api = await scope.AnyApiServerAsync();
        if (await api.NodeAsync(name, scope.CancellationToken) is { } node)
            await Cordon.AddAsync(scope, api, node);
        return Progress.Done;
    }

    Task IPreviewed.PreviewAsync(ClusterScope scope) => AttemptAsync(scope);
}

[Activity("Masterplan", "Kubernetes", "Allows new pods on a node again. A cordon that a person set stays.", DisplayName = "Uncordon node")]
public sealed class UncordonNode : NodeActivity, IPreviewed
{
    protected override async Task<Progress> AttemptAsync(ClusterScope scope, string name)
    {
        var api = await scope.AnyApiServerAsync();
        if (await api.NodeAsync(name, scope.CancellationToken) is { } node)
            await scope.ChangeAsync([new(ChangeKind.Api, $"Uncordoning node '{name}'")],
                () => Cordon.RemoveAsync(api, node, scope.CancellationToken), isMade => isMade);
        return Progress.Done;
    }

    async Task IPreviewed.PreviewAsync(ClusterScope scope)
    {
        var name = NodeOf(scope);
        var node = await (await scope.AnyApiServerAsync()).NodeAsync(name, scope.CancellationToken);
        if (DrainPreview.Of(scope).HasCordoned(name) || node?.GetAnnotation(Cordon.Annotation) is not null)
            await AttemptAsync(scope);
    }
}
