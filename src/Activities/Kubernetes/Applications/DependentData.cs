using System.Text.RegularExpressions;
using k8s.Models;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Kubernetes.Applications;

/// <summary>The claims that Kubernetes deletes together with another object.</summary>
internal static class DependentData
{
    private const string Policy = "persistentVolumeClaimRetentionPolicy";

    public static Task PreviewAsync(ClusterScope scope, KubernetesApi api, FoundObject found) =>
        scope.ForecastAsync(() => ListLossesAsync(scope, api, found));

    private static async Task ListLossesAsync(ClusterScope scope, KubernetesApi api, FoundObject found)
    {
        if (!found.Key.IsNamespace() && !DeletesClaims(found))
            return;

        var space = found.Key.IsNamespace() ? found.Key.Name : found.Key.Namespace;
        var claims = await api.ItemsAsync(ApiPath.List<V1PersistentVolumeClaim>(space), scope.CancellationToken);
        foreach (var name in claims.Select(claim => $"{claim["metadata"]!["name"]}"))
        {
            var claim = $"PersistentVolumeClaim {space}/{name}";
            if (found.Key.IsNamespace() || IsClaimOf(found, name))
                scope.Foresee(new(LossKind.StoredObject, claim, $"{claim} goes with {found.Key}, and its data too."));
        }
    }

    private static bool DeletesClaims(FoundObject found) =>
        found.Key is { Group: "apps", Kind: "StatefulSet" } && $"{found.Live?["spec"]?[Policy]?["whenDeleted"]}" == "Delete";

    private static bool IsClaimOf(FoundObject set, string claim)
    {
        var templates = set.Live!["spec"]!["volumeClaimTemplates"] as JsonArray ?? [];
        return templates
            .Select(template => Regex.Escape($"{template?["metadata"]?["name"]}-{set.Key.Name}"))
            .Any(prefix => Regex.IsMatch(claim, $"^{prefix}-[0-9]+$"));
    }
}
