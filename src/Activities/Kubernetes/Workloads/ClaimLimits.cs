using k8s.Models;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Kubernetes.Workloads;

/// <summary>The claims that Exoscale's volume driver cannot serve. The API server accepts them, and their pods never start.</summary>
internal static class ClaimLimits
{
    public const string Driver = "csi.exoscale.com";

    private const decimal Gib = 1 << 30;
    private const int MostGib = 10_000;

    /// <summary>Null if all claims keep the limits, or belong to other drivers.</summary>
    public static string? FindBroken(IEnumerable<JsonNode> claims, IReadOnlyList<JsonObject> storageClasses) => claims
        .Where(claim => PodAttachments.DriverOf(claim, storageClasses) == Driver)
        .Select(BrokenBy)
        .FirstOrDefault(limit => limit is not null);

    /// <summary>For a workload in the cluster.</summary>
    public static async Task<string?> FindBrokenAsync(ClusterScope scope, KubernetesApi api, JsonObject workload)
    {
        var claims = workload.Fields("spec.volumeClaimTemplates").ToList();
        var home = ApiPath.List<V1PersistentVolumeClaim>(workload.String("metadata.namespace"));
        foreach (var name in workload.Strings("spec.template.spec.volumes.persistentVolumeClaim.claimName"))
        {
            if (await api.GetAsync(home.Below(name), scope.CancellationToken) is { } claim)
                claims.Add(claim);
        }

        if (claims.Count == 0)
            return null;

        return FindBroken(claims, await api.ItemsAsync(ApiPath.List<V1StorageClass>(), scope.CancellationToken));
    }

    private static string? BrokenBy(JsonNode claim)
    {
        var title = $"PVC '{claim.String("metadata.name")}'";
        if (claim.Strings("spec.accessModes").FirstOrDefault(mode => mode is "ReadWriteMany" or "ReadOnlyMany") is { } shared)
            return $"{title} asks for {shared}, but only one node can use a volume of Exoscale. Use ReadWriteOnce, or a file server";

        var size = claim.String("spec.resources.requests.storage");
        if (claim.String("spec.volumeName").Length > 0 || IsPossible(size))
            return null;

        return $"{title} asks for {size}, but a volume of Exoscale has 1 to 10,000 whole GiB, such as 10Gi";
    }

    private static bool IsPossible(string size)
    {
        try
        {
            var gib = new ResourceQuantity(size).ToDecimal() / Gib;
            return decimal.IsInteger(gib) && gib is >= 1 and <= MostGib;
        }
        catch (Exception unreadable) when (unreadable is FormatException or ArgumentException or OverflowException)
        {
            return false;
        }
    }
}
