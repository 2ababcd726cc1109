using Masterplan.Activities.Kubernetes;

namespace Masterplan.Activities.Backups.Drills;

/// <summary>A kind of object in the version in which it is read.</summary>
internal sealed record ApiResource(string Group, string Version, string Plural, string Kind, bool IsNamespaced)
{
    public bool IsCustom { get; init; }

    public bool HasConversionWebhook { get; init; }

    public bool CanCreate { get; init; } = true;

    /// <summary>With commas between them.</summary>
    public string ShortNames { get; init; } = "";

    public string ApiVersion => Group.Length == 0 ? Version : $"{Group}/{Version}";

    public string TypeName => $"{ApiVersion} {Kind}";

    public string Name => Group.Length == 0 ? Plural : $"{Plural}.{Group}";

    /// <summary>They describe a moment, and their owners write them again.</summary>
    public bool IsFleeting => Name is "events" or "leases.coordination.k8s.io";

    public ApiPath PathIn(string? space) => ApiPath.List(ApiVersion, Plural).InOrAll(IsNamespaced ? space : null);

    /// <summary>The id is NAMESPACE/NAME, or NAME.</summary>
    public ApiPath PathOf(string id) => id.Split('/', 2) is [var space, var name] && IsNamespaced
        ? PathIn(space).Below(name)
        : PathIn(null).Below(id);

    public string IdOf(JsonObject item) =>
        IsNamespaced ? $"{item["metadata"]!["namespace"]}/{item["metadata"]!["name"]}" : $"{item["metadata"]!["name"]}";
}

/// <summary>The keys of etcd, by the resource whose objects they hold.</summary>
internal sealed class StoredKeys
{
    public const string Root = "/registry/";

    /// <summary>The first key after all that begin with <see cref="Root"/>.</summary>
    public const string End = "/registry0";

    /// <summary>The API servers' own bookkeeping, which no API serves.</summary>
    private static readonly string[] Internal = ["masterleases", "ranges", "peerserverleases", "health"];

    /// <summary>From SpecialDefaultResourcePrefixes in kubernetes/pkg/kubeapiserver/default_storage_factory_builder.go.</summary>
    private static readonly Dictionary<string, string> Special = new(StringComparer.Ordinal)
    {
        ["replicationcontrollers"] = "controllers",
        ["endpoints"] = "services/endpoints",
        ["nodes"] = "minions",
        ["services"] = "services/specs",
        ["ingresses.networking.k8s.io"] = "ingress",
    };

    public StoredKeys(IEnumerable<string> keys, IReadOnlyList<ApiResource> resources)
    {
        var folders = new Dictionary<string, ApiResource>(StringComparer.Ordinal);
        foreach (var resource in resources)
        {
            folders.TryAdd($"{(resource.Group.Length == 0 ? "core" : resource.Group)}/{resource.Plural}", resource);
            if (!resource.IsCustom)
                folders.TryAdd(Special.GetValueOrDefault(resource.Name, resource.Plural), resource);
        }

        foreach (var key in keys)
            Add(key, folders);
    }

    /// <summary>The keys by the ids of their objects.</summary>
    public Dictionary<ApiResource, Dictionary<string, string>> Served { get; } = [];

    /// <summary>The keys of APIs that the server does not have, by folder. No list shows them.</summary>
    public Dictionary<string, List<string>> Unserved { get; } = new(StringComparer.Ordinal);

    public void KeepOnly(Func<ApiResource, string, bool> wants)
    {
        foreach (var (resource, keys) in Served.OrderBy(kind => !kind.Key.IsNamespaced))
        {
            foreach (var id in keys.Keys.Where(id => !wants(resource, id)).ToList())
                keys.Remove(id);
        }
    }

    private void Add(string key, Dictionary<string, ApiResource> folders)
    {
        var parts = key[Root.Length..].Split('/');
        if (Internal.Contains(parts[0]))
            return;
        foreach (var depth in (int[])[2, 1])
        {
            if (parts.Length <= depth || !folders.TryGetValue(string.Join('/', parts[..depth]), out var resource))
                continue;
            Served.TryAdd(resource, new(StringComparer.Ordinal));
            Served[resource][string.Join('/', parts[depth..])] = key;
            return;
        }

        var folder = Root + string.Join('/', parts.Take(parts[0].Contains('.') ? 2 : 1));
        Unserved.TryAdd(folder, []);
        Unserved[folder].Add(key);
    }
}
