using System.IO.Compression;
using k8s.Models;
using Masterplan.Activities.Clusters.Specs;

namespace Masterplan.Activities.Kubernetes.Applications;

/// <summary>One revision of a release, from the Secret in which Helm stores it. A plan reads it without Helm.</summary>
internal sealed class HelmRelease(JsonObject secret)
{
    public const string NameAnnotation = "meta.helm.sh/release-name";
    public const string NamespaceAnnotation = "meta.helm.sh/release-namespace";
    public const string PolicyAnnotation = "helm.sh/resource-policy";

    private JsonNode Metadata => secret["metadata"]!;

    public ApiPath Path => ApiPath.Of<V1Secret>($"{Metadata["namespace"]}", $"{Metadata["name"]}");

    public int Revision => int.Parse($"{Metadata["labels"]!["version"]}", CultureInfo.InvariantCulture);

    public string Status => $"{Metadata["labels"]!["status"]}";

    public bool IsDeployed => Status == "deployed";

    public bool WasDeployed => Status is "deployed" or "superseded";

    /// <summary>Helm is working on it, or was interrupted.</summary>
    public bool IsUnfinished => Status is "pending-install" or "pending-upgrade" or "pending-rollback" or "uninstalling";

    public DateTimeOffset CreatedAt => DateTimeOffset.Parse($"{Metadata["creationTimestamp"]}", CultureInfo.InvariantCulture);

    /// <summary>Without hooks, and without the CRDs of the chart's folder crds.</summary>
    public List<JsonObject> Objects => field ??=
        [.. ClusterObjects.InOrder(ManifestText.Read($"{Decode()["manifest"]}", allowsDuplicateKeys: true).Objects)];

    /// <summary>Those that Masterplan may delete. The chart keeps the others by its own annotation.</summary>
    public IEnumerable<ObjectKey> Keys => Objects.Where(item => !IsKept(item)).Select(KeyOf);

    public IEnumerable<ObjectKey> Kept => Objects.Where(IsKept).Select(KeyOf);

    /// <summary>The oldest first.</summary>
    public static async Task<List<HelmRelease>> HistoryAsync(KubernetesApi api, Inventory chart, CancellationToken cancellationToken)
    {
        var path = ApiPath.List<V1Secret>(chart.Namespace).WithLabels($"owner=helm,name={chart.Name}");
        return [.. (await api.ItemsAsync(path, cancellationToken)).Select(item => new HelmRelease(item)).OrderBy(one => one.Revision)];
    }

    /// <summary>`helm uninstall` deletes all that the stored manifest lists, and ignores the annotations of live objects.</summary>
    public async Task ListOnlyAsync(IReadOnlySet<ObjectKey> keys, KubernetesApi api, CancellationToken cancellationToken)
    {
        var others = Objects.Where(item => IsKept(item) || keys.Contains(KeyOf(item))).ToList();
        var release = Decode();
        // An object that cannot be read may hold data too.
        if (others.Count == Objects.Count && ManifestText.Read($"{release["manifest"]}", allowsDuplicateKeys: true).Faults.Count == 0)
            return;
        release["manifest"] = string.Concat(others.Select(item => $"---\n# Source: masterplan\n{ManifestText.Write(item)}\n"));
        using var packed = new MemoryStream();
        await using (var zip = new GZipStream(packed, CompressionLevel.Optimal, leaveOpen: true))
            await JsonSerializer.SerializeAsync(zip, release, cancellationToken: cancellationToken);
        var data = Convert.ToBase64String(Encoding.ASCII.GetBytes(Convert.ToBase64String(packed.ToArray())));
        await api.PatchAsync(Path, new() { ["data"] = new JsonObject { ["release"] = data } }, cancellationToken);
    }

    private static bool IsKept(JsonObject item) => $"{item["metadata"]!["annotations"]?[PolicyAnnotation]}" == "keep";

    private ObjectKey KeyOf(JsonObject item) => ObjectKey.Of(item, $"{Metadata["namespace"]}");

    /// <summary>Helm encodes it in base64, and the Secret does so again.</summary>
    private JsonNode Decode()
    {
        var packed = Convert.FromBase64String(Encoding.ASCII.GetString(Convert.FromBase64String($"{secret["data"]!["release"]}")));
        using var zip = new GZipStream(new MemoryStream(packed), CompressionMode.Decompress);
        return JsonNode.Parse(zip, documentOptions: new() { MaxDepth = 256 })!;
    }
}
