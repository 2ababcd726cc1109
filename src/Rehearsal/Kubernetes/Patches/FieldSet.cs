using Masterplan.Rehearsal.Kubernetes.Objects;

namespace Masterplan.Rehearsal.Kubernetes.Patches;

/// <summary>Fields as managedFields lists them. The steps of a path are joined by line breaks.</summary>
internal sealed class FieldSet
{
    private static readonly HashSet<string> NeverOwned = new(StringComparer.Ordinal)
    {
        "f:apiVersion", "f:kind", "f:metadata\nf:name", "f:metadata\nf:namespace", "f:metadata\nf:uid", "f:metadata\nf:resourceVersion",
        "f:metadata\nf:generation", "f:metadata\nf:creationTimestamp", "f:metadata\nf:managedFields", "f:metadata\nf:selfLink",
        "f:metadata\nf:deletionTimestamp", "f:metadata\nf:deletionGracePeriodSeconds",
    };

    public SortedSet<string> Paths { get; } = new(StringComparer.Ordinal);

    /// <summary>Omits the top-level members that are the same in <c>except</c>.</summary>
    public static FieldSet Of(JsonObject value, bool isCustom, JsonObject? except = null)
    {
        var set = new FieldSet();
        foreach (var (key, member) in value.Where(pair => except is null || !JsonNode.DeepEquals(pair.Value, except[pair.Key])))
            set.Collect(member, "f:" + key, key, isCustom);
        set.Paths.RemoveWhere(p => NeverOwned.Contains(p) || NeverOwned.Any(n => p.StartsWith(n + "\n", StringComparison.Ordinal)));
        return set;
    }

    public static FieldSet FromJson(JsonNode? fields)
    {
        var set = new FieldSet();
        Walk(fields as JsonObject ?? [], "");
        return set;

        void Walk(JsonObject node, string path)
        {
            foreach (var (step, inner) in node)
            {
                var here = step == "." ? path : Join(path, step);
                if (inner is JsonObject { Count: > 0 } map)
                    Walk(map, here);
                else
                    set.Paths.Add(here);
            }
        }
    }

    public JsonObject ToJson()
    {
        var root = new JsonObject();
        foreach (var path in Paths)
        {
            var node = root;
            foreach (var step in path.Split('\n'))
                node = node.Make(step);
            if (Paths.GetViewBetween(path + "\n", path + "\n\uffff").Count > 0)
                node["."] = new JsonObject();
        }

        return root;
    }

    public static JsonNode? Read(JsonNode? node, string path)
    {
        foreach (var step in path.Split('\n'))
            node = step[..2] switch
            {
                "f:" => (node as JsonObject)?[step[2..]],
                "k:" => node is JsonArray items ? MergeKeys.Find(items, step[2..], MergeKeys.KeysOf(step[2..])) : null,
                _ => (node as JsonArray)?.FirstOrDefault(i => i is not null && "v:" + i.ToJsonString() == step),
            };
        return node;
    }

    public static void Remove(JsonObject root, string path)
    {
        var steps = path.Split('\n');
        var parent = steps.Length == 1 ? root : Read(root, string.Join('\n', steps[..^1]));
        if (parent is JsonObject map)
            map.Remove(steps[^1][2..]);
        else if (parent is JsonArray list && Read(root, path) is { } item)
            list.Remove(item);
    }

    private static string Join(string path, string step) => path.Length == 0 ? step : $"{path}\n{step}";

    private void Collect(JsonNode? node, string path, string name, bool isCustom)
    {
        switch (node)
        {
            case JsonObject { Count: > 0 } map:
                foreach (var (key, value) in map)
                    Collect(value, Join(path, "f:" + key), key, isCustom);
                break;
            case JsonArray { Count: > 0 } list when !isCustom && MergeKeys.Associative(name, list) is { } keys:
                foreach (var item in list.OfType<JsonObject>())
                {
                    var here = Join(path, "k:" + MergeKeys.Identity(item, keys));
                    Paths.Add(here);
                    Collect(item, here, "", isCustom);
                }

                break;
            case JsonArray list when MergeKeys.IsSet(name):
                foreach (var item in list.Where(i => i is not null))
                    Paths.Add(Join(path, "v:" + item!.ToJsonString()));
                break;
            default:
                Paths.Add(path);
                break;
        }
    }
}

/// <summary>The keys by which list items are merged. Lists without an entry are replaced.</summary>
internal static class MergeKeys
{
    private static readonly Dictionary<string, string[]> ByList = new(StringComparer.Ordinal)
    {
        ["containers"] = ["name"],
        ["initContainers"] = ["name"],
        ["ephemeralContainers"] = ["name"],
        ["env"] = ["name"],
        ["volumes"] = ["name"],
        ["volumeMounts"] = ["mountPath"],
        ["volumeDevices"] = ["devicePath"],
        ["imagePullSecrets"] = ["name"],
        ["secrets"] = ["name"],
        ["hostAliases"] = ["ip"],
        ["conditions"] = ["type"],
        ["ownerReferences"] = ["uid"],
        ["topologySpreadConstraints"] = ["topologyKey", "whenUnsatisfiable"],
        ["webhooks"] = ["name"],
        ["resourceClaims"] = ["name"],
        ["addresses"] = ["type"],
        ["podIPs"] = ["ip"],
    };

    /// <summary>Strategic merge patches use one key.</summary>
    public static string? Strategic(string list, JsonArray items) => list switch
    {
        "taints" => "key",
        "ports" => items.OfType<JsonObject>().Any(p => p["containerPort"] is not null) ? "containerPort" : "port",
        "addresses" => "type",
        _ => ByList.GetValueOrDefault(list)?[0],
    };

    /// <summary>Server-side apply may use several keys.</summary>
    public static string[]? Associative(string list, JsonArray items) => list switch
    {
        "ports" when items.OfType<JsonObject>().Any(p => p["containerPort"] is not null) => ["containerPort", "protocol"],
        "ports" when items.OfType<JsonObject>().Any(p => p["port"] is not null) => ["port", "protocol"],
        _ => ByList.GetValueOrDefault(list),
    };

    public static bool IsSet(string list) => list is "finalizers";

    public static string Identity(JsonObject item, string[] keys)
    {
        var identity = new JsonObject();
        foreach (var key in keys.Order(StringComparer.Ordinal))
            if ((item[key] ?? (key == "protocol" ? "TCP" : null)) is { } value)
                identity[key] = value.DeepClone();
        return identity.ToJsonString();
    }

    public static JsonObject? Find(JsonArray list, string identity, string[] keys) =>
        list.OfType<JsonObject>().FirstOrDefault(i => Identity(i, keys) == identity);

    public static string[] KeysOf(string identity) => [.. ((JsonObject)JsonNode.Parse(identity)!).Select(m => m.Key)];
}
