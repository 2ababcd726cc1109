namespace Masterplan.Runtime.Definitions;

/// <summary>Unreachable steps are allowed, but rarely intended.</summary>
public static class UnreachableSteps
{
    public static IReadOnlyList<string> Find(JsonObject definition) =>
        [.. In(definition).Select(activity => StepNames.Of(activity))];

    internal static HashSet<string> IdsIn(JsonObject definition) => [.. In(definition).Select(Id)];

    private static IEnumerable<JsonObject> In(JsonObject definition) =>
        Below(definition["root"]).SelectMany(Unreachable);

    private static IEnumerable<JsonObject> Below(JsonNode? node) => node switch
    {
        JsonObject chart when chart["activities"] is JsonArray && chart["connections"] is JsonArray =>
            Below(chart["activities"]).Prepend(chart),
        JsonObject item => item.Select(member => member.Value).SelectMany(Below),
        JsonArray items => items.SelectMany(Below),
        _ => [],
    };

    private static IEnumerable<JsonObject> Unreachable(JsonObject chart)
    {
        var activities = chart["activities"]!.AsArray().OfType<JsonObject>().ToList();
        var lines = chart["connections"]!.AsArray().OfType<JsonObject>()
            .Select(line => (From: End(line["source"]), To: End(line["target"])))
            .ToLookup(line => line.From, line => line.To, StringComparer.Ordinal);
        var pending = new Queue<string>(Starts(chart, activities, [.. lines.SelectMany(targets => targets)]));
        var reached = new HashSet<string>(StringComparer.Ordinal);
        while (pending.TryDequeue(out var id))
            if (reached.Add(id))
                foreach (var next in lines[id])
                    pending.Enqueue(next);
        return activities.Where(activity => !reached.Contains(Id(activity)));
    }

    /// <summary>
    /// A flowchart begins with its triggers and its start. Without either, it begins with the first activity that has no incoming
    /// connection.
    /// </summary>
    private static List<string> Starts(JsonObject chart, List<JsonObject> activities, HashSet<string> targets)
    {
        var start = End(chart["start"]);
        var named =
            activities.Where(activity => Id(activity) == start || References.Text(activity["type"]) == "Elsa.Start"
                || TriggerFlag.IsSet(activity))
            .Select(Id).ToList();
        return named.Count > 0 ? named : [.. activities.Select(Id).OrderBy(targets.Contains).Take(1)];
    }

    private static string Id(JsonObject activity) => References.Text(activity["id"]) ?? "";

    /// <summary>Connections name an activity directly, or in an object with a port.</summary>
    private static string End(JsonNode? end) =>
        References.Text(end) ?? References.Text((end as JsonObject)?["activity"]) ?? References.Text((end as JsonObject)?["id"]) ?? "";
}

internal static class ActivityPath
{
    /// <summary>Such as <c>root.activities[2]</c>. Returns <c>root</c> for unknown ids.</summary>
    public static string Of(JsonObject document, string id) => Find(document["root"], "root", id) ?? "root";

    private static string? Find(JsonNode? node, string path, string id)
    {
        if (node is JsonObject found && References.Text(found["id"]) == id && References.Text(found["type"]) is not null)
            return path;
        var children = node switch
        {
            JsonObject json => json.Select(member => (member.Value, $"{path}.{member.Key}")),
            JsonArray list => list.Select((item, index) => (item, $"{path}[{index}]")),
            _ => [],
        };
        return children.Select(child => Find(child.Item1, child.Item2, id)).FirstOrDefault(result => result is not null);
    }
}
