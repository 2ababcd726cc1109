namespace Masterplan.Activities.Kubernetes.AddOns;

/// <summary>
/// Replicas, resources and the choice of default classes keep the value that somebody else gave them.
/// </summary>
internal static class TunedFields
{
    private static readonly string[] DefaultClasses =
    [
        "storageclass.kubernetes.io/is-default-class",
        "snapshot.storage.kubernetes.io/is-default-class",
        "ingressclass.kubernetes.io/is-default-class",
    ];

    public static void Keep(JsonObject desired, JsonObject? live)
    {
        if (live is null || IsStandby(desired) != IsStandby(live))
            return;
        // A removed annotation has no manager, and is a choice too.
        if (desired["metadata"]!["annotations"] is JsonObject annotations)
        {
            foreach (var key in DefaultClasses.Where(annotations.ContainsKey))
                Copy(live["metadata"]!["annotations"], annotations, key);
        }

        var others = (live["metadata"]!["managedFields"] as JsonArray ?? [])
            .Where(entry => (string?)entry?["manager"] != KubernetesApi.FieldManager)
            .Select(entry => entry?["fieldsV1"]?["f:spec"]).OfType<JsonObject>().ToList();
        // An add-on without replicas is broken, not tuned. The spec switches add-ons off.
        var isStopped = $"{live["spec"]?["replicas"]}" == "0";
        if (!isStopped
            && others.Exists(spec => spec.ContainsKey("f:replicas"))
            && desired["spec"] is JsonObject wanted)
            Copy(live["spec"], wanted, "replicas");

        foreach (var container in ContainersOf(desired))
        {
            if (!others.Exists(spec => SetsResources(spec, container)))
                continue;

            var tuned = ContainersOf(live).FirstOrDefault(one => $"{one["name"]}" == $"{container["name"]}");
            Copy(tuned, container, "resources");
        }
    }

    private static bool IsStandby(JsonObject item) =>
        item["metadata"]!["labels"]?[IngressHandover.StandbyLabel] is not null;

    private static bool SetsResources(JsonObject spec, JsonObject container)
    {
        var key = $"k:{{\"name\":\"{container["name"]}\"}}";
        return spec["f:template"]?["f:spec"]?["f:containers"]?[key]?["f:resources"] is not null;
    }

    private static IEnumerable<JsonObject> ContainersOf(JsonObject workload) =>
        (workload["spec"]?["template"]?["spec"]?["containers"] as JsonArray ?? []).OfType<JsonObject>();

    private static void Copy(JsonNode? from, JsonObject to, string field)
    {
        if (from?[field] is { } value)
            to[field] = value.DeepClone();
        else
            to.Remove(field);
    }
}
