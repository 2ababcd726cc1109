using k8s.Models;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Health.Usage;

/// <summary>A PersistentVolumeClaim that has lost its PersistentVolume, or that waits too long for one.</summary>
internal sealed record UnboundClaim(string Namespace, string Name, bool IsLost, string Reason)
{
    private static readonly TimeSpan ProvisioningTime = TimeSpan.FromMinutes(10);

    public static async Task<IReadOnlyList<UnboundClaim>> FindAllAsync(ClusterScope scope, KubernetesApi api)
    {
        var token = scope.CancellationToken;
        var claims = await api.PagesAsync(ApiPath.List<V1PersistentVolumeClaim>(), token, size: 500)
            .Where(claim => claim.String("status.phase") != "Bound")
            .ToListAsync(token);
        var classes = claims.Count == 0 ? [] : await api.ItemsAsync(ApiPath.List<V1StorageClass>(), token);
        return [.. claims.Select(claim => Of(claim, classes, scope.Clock.GetUnshiftedNow())).OfType<UnboundClaim>()];
    }

    /// <summary>Null if the claim is bound, is new, is being deleted, or waits for its first pod.</summary>
    public static UnboundClaim? Of(JsonObject claim, IReadOnlyList<JsonObject> classes, DateTimeOffset now)
    {
        var (phase, volume) = (claim.String("status.phase"), claim.String("spec.volumeName"));
        if (phase == "Bound" || claim.Field("metadata.deletionTimestamp") is not null)
            return null;

        var unbound = new UnboundClaim(claim.String("metadata.namespace"), claim.String("metadata.name"), phase == "Lost", "");
        if (unbound.IsLost)
            return unbound with { Reason = $"its PersistentVolume '{volume}' was deleted, or belongs to another PVC" };
        if (now - (DateTimeOffset?)claim.Field("metadata.creationTimestamp") < ProvisioningTime)
            return null;
        if (volume.Length > 0)
            return unbound with { Reason = $"its PersistentVolume '{volume}' is missing, or does not fit" };

        var className = claim.String("spec.storageClassName");
        if (classes.FirstOrDefault(one => one.String("metadata.name") == className) is not { } found)
        {
            var lack = className.Length > 0 ? $"its StorageClass '{className}' does not exist" : "it has no StorageClass";
            return unbound with { Reason = $"{lack}, and no PersistentVolume fits" };
        }

        var awaitsPod = found.String("volumeBindingMode") == "WaitForFirstConsumer"
            && claim.Field("metadata.annotations")?["volume.kubernetes.io/selected-node"] is null;
        return awaitsPod ? null : unbound with { Reason = $"the provisioner '{found.String("provisioner")}' has not created one" };
    }
}
