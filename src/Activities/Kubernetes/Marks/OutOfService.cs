using k8s;
using k8s.Models;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Kubernetes.Marks;

/// <summary>
/// With this taint, Kubernetes detaches a node's volumes at once instead of after six minutes.
/// The machine must be off.
/// </summary>
internal static class OutOfService
{
    private const string Key = "node.kubernetes.io/out-of-service";
    private const string Value = "masterplan";

    /// <summary>It comes with a cordon, so that the end of the run removes both.</summary>
    public static async Task AddAsync(ClusterScope scope, KubernetesApi api, V1Node node)
    {
        var taints = node.Spec?.Taints ?? [];
        if (taints.Any(IsOutOfService))
            return;

        var patch = Cordon.Patch(true, scope.Run);
        SetTaints(patch, node, [.. taints, new() { Key = Key, Value = Value, Effect = "NoExecute" }]);

        await scope.ChangeAsync(
            [Change.Of(Verbs.Fence, Subjects.Node, node.Name())],
            () => api.PatchAsync(ApiPath.Of<V1Node>(node.Name()), patch, scope.CancellationToken));
    }

    public static bool Has(V1Node node) => node.Spec?.Taints?.Any(IsOutOfService) == true;

    /// <summary>Extends the patch if the node has Masterplan's taint, or that of a pending drain.</summary>
    public static JsonObject Remove(JsonObject patch, V1Node node)
    {
        var taints = node.Spec?.Taints ?? [];
        var others = taints.Where(taint => !IsOurs(taint)).ToList();
        if (others.Count < taints.Count)
            SetTaints(patch, node, others);

        return patch;
    }

    private static bool IsOurs(V1Taint taint) =>
        PendingDrain.Is(taint) || (IsOutOfService(taint) && taint.Value == Value);

    private static bool IsOutOfService(V1Taint taint) => taint is { Key: Key, Effect: "NoExecute" };

    /// <summary>A patch replaces the whole list, so it must fail if the node has changed.</summary>
    private static void SetTaints(JsonObject patch, V1Node node, List<V1Taint> taints)
    {
        patch["metadata"]!["resourceVersion"] = node.ResourceVersion();
        patch["spec"]!["taints"] = JsonNode.Parse(KubernetesJson.Serialize(taints));
    }
}
