using System.Text.Json.Serialization;
using k8s.Models;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes.Workloads;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Kubernetes.Applications;

/// <summary>
/// What Masterplan installed for one manifest or chart. It is stored in the cluster, so that a restore takes it back together with the
/// objects. It is a Secret, because its digest covers secret values.
/// </summary>
internal sealed class Inventory
{
    private static readonly ApiPath Secrets = ApiPath.List<V1Secret>("kube-system");
    private const string Label = "masterplan/inventory";

    private string? _stored;

    public required string Name { get; init; }

    public bool IsChart { get; init; }

    /// <summary>Of a chart's release. Empty for a manifest.</summary>
    public string Namespace { get; init; } = "";

    public int Position { get; set; }

    public bool IsOnce { get; set; }

    public bool DeletesData { get; set; }

    /// <summary>Of the entry as it was last applied in full. Empty during a change.</summary>
    public string Digest { get; set; } = "";

    /// <summary>Of the release that Masterplan installed last.</summary>
    public int Revision { get; set; }

    /// <summary>The workloads have been available since the last change.</summary>
    public bool IsReady { get; set; }

    /// <summary>In the order of their creation. An object is listed before it is created.</summary>
    public List<ObjectKey> Objects { get; set; } = [];

    /// <summary>These have left the entry. They are deleted once all entries are available.</summary>
    public List<ObjectKey> Stale { get; set; } = [];

    [JsonIgnore]
    public bool IsStored => _stored is not null;

    /// <summary>It was stored with the mode once, so it may list objects of others.</summary>
    [JsonIgnore]
    public bool HasLeftObjectsAlone { get; private set; }

    /// <summary>Masterplan began a change, and has not finished it.</summary>
    [JsonIgnore]
    public bool IsChanging => IsStored && Digest.Length == 0;

    [JsonIgnore]
    public string Title => $"{(IsChart ? "chart" : "manifest")} '{Name}'";

    [JsonIgnore]
    public string Path => Secrets.Below(SecretName);

    private string SecretName => IsChart ? $"masterplan.chart.{Namespace}.{Name}" : $"masterplan.manifest.{Name}";

    public static async Task<List<Inventory>> ListAsync(KubernetesApi api, CancellationToken cancellationToken) =>
        [.. (await api.ItemsAsync(Secrets.WithLabels($"{Label}=true"), cancellationToken)).Select(Read)];

    public static async Task<Inventory?> FindAsync(KubernetesApi api, string path, CancellationToken cancellationToken) =>
        await api.GetAsync(path, cancellationToken) is { } secret ? Read(secret) : null;

    public bool IsOf(ApplicationSpec entry) =>
        entry.Name == Name && (entry is ChartSpec ? IsChart && entry.Namespace == Namespace : !IsChart);

    /// <summary>Precedes every change, so that a later attempt knows of it.</summary>
    public Task BeginAsync(ClusterScope scope, KubernetesApi api, IEnumerable<ObjectKey> objects)
    {
        (Digest, IsReady, Objects) = ("", false, [.. objects.Union(Objects)]);
        return SaveAsync(scope, api);
    }

    public async Task SaveAsync(ClusterScope scope, KubernetesApi api)
    {
        var json = JsonSerializer.Serialize(this);
        if (json == _stored)
            return;
        var secret = new JsonObject
        {
            ["apiVersion"] = "v1",
            ["kind"] = "Secret",
            ["metadata"] = new JsonObject { ["name"] = SecretName, ["labels"] = new JsonObject { [Label] = "true" } },
            ["data"] = new JsonObject { ["inventory"] = Convert.ToBase64String(Encoding.UTF8.GetBytes(json)) },
        };
        await scope.SideEffectAsync(async () =>
        {
            await api.ApplyAsync(Path, secret, scope.CancellationToken);
            _stored = json;
        });
    }

    private static Inventory Read(JsonObject secret)
    {
        try
        {
            var json = Encoding.UTF8.GetString(Convert.FromBase64String($"{secret["data"]?["inventory"]}"));
            var inventory = JsonSerializer.Deserialize<Inventory>(json) ?? throw new JsonException();
            inventory._stored = json;
            inventory.HasLeftObjectsAlone = inventory.IsOnce;
            return inventory;
        }
        catch (JsonException)
        {
            throw new ApplicationFailedException($"The Secret kube-system/{secret["metadata"]!["name"]} is no inventory of Masterplan. "
                + "Delete it; the next bootstrap writes a new one.", isTransient: false);
        }
    }
}

/// <summary>Names an object in every version of its API.</summary>
internal sealed record ObjectKey(string Group, string Kind, string Namespace, string Name)
{
    public static ObjectKey OfNamespace(string name) => new("", "Namespace", "", name);

    /// <summary>The key has a namespace, even if the kind has none.</summary>
    public static ObjectKey Of(JsonObject item, string otherwise) => new(
        $"{item["apiVersion"]}".Split('/') is [var group, _] ? group : "",
        $"{item["kind"]}",
        $"{item["metadata"]!["namespace"]}" is { Length: > 0 } space ? space : otherwise,
        $"{item["metadata"]!["name"]}");

    public Change ChangeBy(string verb, string? cause = null) =>
        Change.Of(verb, Kind, Namespace.Length > 0 ? $"{Namespace}/{Name}" : Name, cause: cause);

    public WorkloadId Id() => new(Kind, Namespace, Name);

    public bool IsDefinition() => (Group, Kind) is ("apiextensions.k8s.io", "CustomResourceDefinition");

    public bool IsNamespace() => (Group, Kind) is ("", "Namespace");

    /// <summary>A finished Job may have deleted itself, and must not run again.</summary>
    public bool IsJob() => (Group, Kind) is ("batch", "Job");

    /// <summary>Its deletion destroys data or other objects.</summary>
    public bool HoldsData() => IsDefinition() || IsNamespace() || (Group, Kind) is ("", "PersistentVolumeClaim" or "PersistentVolume")
        or ("snapshot.storage.k8s.io", "VolumeSnapshot" or "VolumeSnapshotContent");

    public override string ToString() => ManifestText.Title(Kind, Namespace, Name);
}
