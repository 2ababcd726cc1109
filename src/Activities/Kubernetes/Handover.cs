namespace Masterplan.Activities.Kubernetes;

/// <summary>
/// Gives an object to another field manager. Server-side apply removes only a manager's own fields, so the
/// successor first inherits those of its predecessors. Its next apply then replaces them in one write.
/// The fields of controllers and of people stay.
/// </summary>
internal sealed class Handover(JsonObject live, string successor, List<JsonObject> predecessors)
{
    public const string Manifests = "masterplan-manifests";
    public const string Helm = "helm";

    /// <summary>
    /// No object has this annotation. The successor claims it from the transfer until its apply.
    /// </summary>
    private const string Unfinished = "f:masterplan/handover";

    /// <summary>Many share a namespace, and the fields of storage cannot be removed.</summary>
    private static readonly string[] KeptKinds =
        ["Namespace", "PersistentVolumeClaim", "PersistentVolume", "VolumeSnapshot", "VolumeSnapshotContent"];

    /// <summary>The managers that install whole objects.</summary>
    public static IReadOnlyList<string> Installers { get; } =
        [Manifests, Helm, "kubectl", "kubectl-client-side-apply", "kubectl-create", "kubectl-last-applied"];

    /// <summary>The object after the transfer.</summary>
    public JsonObject Inherited => field ??= Inherit();

    /// <summary>
    /// A dry run as a predecessor drops its fields without a transfer, if it has applied them.
    /// </summary>
    public string TrialManager => predecessors.Where(IsApply).Select(ManagerOf).FirstOrDefault(successor);

    /// <summary>Null if none of these managers has a field, and no earlier handover is unfinished.</summary>
    public static Handover? Find(JsonObject? live, string successor, params IReadOnlyList<string> managers)
    {
        if (live is null || KeptKinds.Contains($"{live["kind"]}"))
            return null;

        var entries = EntriesOf(live).FindAll(entry => entry["subresource"] is null);
        var predecessors = entries.FindAll(entry => managers.Contains(ManagerOf(entry)));
        var isUnfinished = entries.Exists(entry => ManagerOf(entry) == successor
            && entry["fieldsV1"]?["f:metadata"]?["f:annotations"]?[Unfinished] is not null);
        return predecessors.Count > 0 || isUnfinished ? new(live, successor, predecessors) : null;
    }

    /// <summary>
    /// The paths of the fields that these managers have set, and that the desired object lacks.
    /// </summary>
    public IEnumerable<string> Surplus(JsonObject desired) =>
        predecessors.SelectMany(entry => Surplus(entry["fieldsV1"], desired, "")).Distinct();

    public Task TransferAsync(KubernetesApi api, string path, CancellationToken cancellationToken)
    {
        // The patch replaces the whole list, so it must fail if somebody has changed the object since.
        var metadata = new JsonObject
        {
            ["resourceVersion"] = live["metadata"]!["resourceVersion"]!.DeepClone(),
            ["managedFields"] = Inherited["metadata"]!["managedFields"]!.DeepClone(),
        };
        return api.PatchAsync(path, new() { ["metadata"] = metadata }, cancellationToken);
    }

    private static List<JsonObject> EntriesOf(JsonObject item) =>
        [.. (item["metadata"]!["managedFields"] as JsonArray ?? []).OfType<JsonObject>()];

    private static string ManagerOf(JsonObject entry) => $"{entry["manager"]}";

    private static bool IsApply(JsonObject entry) => $"{entry["operation"]}" == "Apply";

    /// <summary>
    /// In managedFields, "f:" precedes the name of a field, and "k:" the key of a list's item.
    /// </summary>
    private static IEnumerable<string> Surplus(JsonNode? owned, JsonNode? desired, string path)
    {
        if (desired is null)
            return [path.TrimStart('.')];

        return (owned as JsonObject ?? []).SelectMany(part => (part.Key, desired) switch
        {
            (['f', ':', .. var name], JsonObject fields) =>
                Surplus(part.Value, fields[name], $"{path}.{name}"),
            (['k', ':', .. var key], JsonArray items) => OfItem(part.Value, JsonNode.Parse(key)!, items),
            _ => [],
        });

        IEnumerable<string> OfItem(JsonNode? fields, JsonNode key, JsonArray items)
        {
            // The second part of a key is a protocol, which has a default.
            var (name, value) = key.AsObject().First();
            var item = items.OfType<JsonObject>().FirstOrDefault(one => $"{one[name]}" == $"{value}");
            return Surplus(fields, item, $"{path}[{value}]");
        }
    }

    private static void Unite(JsonNode target, JsonNode? fields)
    {
        foreach (var (name, inner) in fields as JsonObject ?? [])
            Unite(target[name] ??= new JsonObject(), inner);
    }

    private JsonObject Inherit()
    {
        var entries = EntriesOf(live);
        var own =
            entries.Where(one => ManagerOf(one) == successor && IsApply(one) && one["subresource"] is null);
        var united = predecessors.Concat(own).ToList();

        var fields = JsonNode.Parse($$"""{"f:metadata": {"f:annotations": {"{{Unfinished}}": {} } } }""")!;
        foreach (var entry in united)
            Unite(fields, entry["fieldsV1"]);

        var heir = united[0].DeepClone();
        (heir["manager"], heir["operation"], heir["fieldsV1"]) = (successor, "Apply", fields);

        var result = live.DeepClone().AsObject();
        var others = entries.Except(united).Select(entry => entry.DeepClone());
        result["metadata"]!["managedFields"] = new JsonArray([heir, .. others]);
        return result;
    }
}
