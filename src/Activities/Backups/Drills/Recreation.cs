namespace Masterplan.Activities.Backups.Drills;

/// <summary>Turns a stored object into a dry run of its creation. An update would accept unchanged invalid fields.</summary>
internal static class Recreation
{
    private static readonly JsonSerializerOptions Deep = new() { MaxDepth = 1000 };

    public static readonly string[] OfServer =
        ["resourceVersion", "uid", "creationTimestamp", "generation", "managedFields", "deletionTimestamp", "deletionGracePeriodSeconds"];

    /// <summary>Changes the item.</summary>
    public static CopyRequest Of(ApiResource resource, JsonObject item)
    {
        // The items of a list do not name their kind.
        (item["apiVersion"], item["kind"]) = (resource.ApiVersion, resource.Kind);
        var metadata = item["metadata"]!.AsObject();
        foreach (var name in OfServer)
            metadata.Remove(name);
        if (item["spec"] is JsonObject spec)
            RemoveAssigned(resource.Name, spec);
        return new(resource.PathIn((string?)metadata["namespace"]).With("dryRun", "All"), item.ToJsonString(Deep));
    }

    /// <summary>The pod that a workload's controller would create. Null for other objects.</summary>
    public static CopyRequest? OfTemplate(ApiResource resource, JsonObject item)
    {
        var template = resource.Name switch
        {
            "deployments.apps" or "statefulsets.apps" or "daemonsets.apps" or "replicationcontrollers" => item["spec"]?["template"],
            "cronjobs.batch" => item["spec"]?["jobTemplate"]?["spec"]?["template"],
            _ => null,
        };
        if (template?.DeepClone() is not JsonObject pod || pod["spec"] is not JsonObject spec)
            return null;

        foreach (var claim in item["spec"]!["volumeClaimTemplates"] as JsonArray ?? [])
        {
            var name = $"{claim!["metadata"]?["name"]}";
            var volume = new JsonObject { ["name"] = name, ["persistentVolumeClaim"] = new JsonObject { ["claimName"] = name } };
            (spec["volumes"] ??= new JsonArray()).AsArray().Add(volume);
        }

        var metadata = pod["metadata"] ??= new JsonObject();
        (metadata["name"], metadata["namespace"]) = ("dress-rehearsal", $"{item["metadata"]!["namespace"]}");
        return Of(new("", "v1", "pods", "Pod", IsNamespaced: true), pod);
    }

    /// <summary>The stored object holds these values already, or got them after its creation.</summary>
    public static void RemoveAssigned(string resource, JsonObject spec)
    {
        switch (resource)
        {
            case "services":
                if ((string?)spec["clusterIP"] != "None")
                {
                    spec.Remove("clusterIP");
                    spec.Remove("clusterIPs");
                }

                spec.Remove("healthCheckNodePort");
                foreach (var port in (spec["ports"] as JsonArray ?? []).OfType<JsonObject>())
                    port.Remove("nodePort");
                break;
            case "pods":
                spec.Remove("ephemeralContainers");
                break;
            case "jobs.batch":
                spec["manualSelector"] = true;
                break;
        }
    }
}

internal static class ObjectFields
{
    /// <summary>Controllers write the status again. The keys of data are the user's, and every version keeps them.</summary>
    private static readonly string[] Skipped = ["apiVersion", "kind", "metadata", "status", "data", "binaryData"];

    /// <summary>The paths of all fields, as spec.containers[].image, sorted.</summary>
    public static SortedSet<string> Of(JsonObject item)
    {
        var paths = new SortedSet<string>(StringComparer.Ordinal);
        foreach (var (name, value) in item.Where(field => !Skipped.Contains(field.Key)))
            Add(name, value, paths);
        return paths;
    }

    /// <summary>Names a lost field, but not the fields inside it.</summary>
    public static List<string> Lost(string before, string after)
    {
        var lost = before.Split('\n').Except(after.Split('\n')).ToList();
        return lost.FindAll(path => !lost.Exists(outer => IsInside(path, outer)));
    }

    private static bool IsInside(string path, string outer) =>
        path.Length > outer.Length && path[outer.Length] is '.' or '[' && path.StartsWith(outer, StringComparison.Ordinal);

    private static void Add(string path, JsonNode? value, SortedSet<string> paths)
    {
        // Versions differ in whether they write empty fields.
        if (value is null or JsonObject { Count: 0 } or JsonArray { Count: 0 })
            return;
        paths.Add(path);
        if (value is JsonObject fields)
        {
            foreach (var (name, inner) in fields)
                Add($"{path}.{name}", inner, paths);
        }

        foreach (var item in value as JsonArray ?? [])
            Add($"{path}[]", item, paths);
    }
}
