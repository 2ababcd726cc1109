using Masterplan.Runtime.Definitions;

namespace Masterplan.Server.Elsa.Definitions.Shipped;

/// <summary>Merges a step, a declaration or the workflow's own settings, field by field.</summary>
internal sealed class FieldMerge(
    IActivityRegistry registry, OutlineNames names, List<MergeConflict> conflicts)
{
    /// <summary>These change no run, or Studio rewrites them. They are merged, but never conflict.</summary>
    private static readonly string[] Remarks =
    [
        "metadata", "name", "description", "displayName", "category", "uiHint", "source",
        "notFoundConnections", "storageDriverType", "storageDriverTypeName",
    ];

    private static readonly string[] Maps = ["metadata", "options", "customProperties"];
    private static readonly string[] Declarations = ["variables", "inputs", "outputs"];

    private readonly WorkflowOutline _outline = new([], registry, names);
    private readonly OrderMerge _order = new(names, conflicts);

    /// <summary>Null if the merged version lacks the part.</summary>
    public JsonObject? Merge(string title, Sides<JsonObject?> part)
    {
        var meaning = part.Select(MeaningOf);
        var type = part.Select(one => $"{one?["type"]}");
        if (part.All.All(one => one is not null) && type is { IsEdited: false, IsUpdated: false })
            return MergeFields(title, part);

        if (meaning.IsDisputed)
            conflicts.Add(new(title, Dispute(part)));
        return (JsonObject?)(meaning.IsEdited ? part.Yours : part.Shipped)?.DeepClone();
    }

    private static string Dispute(Sides<JsonObject?> part) => part switch
    {
        { Shipped: null } => "You changed it, and the release removed it.",
        { Yours: null } => "You removed it, and the release changed it.",
        { Basis: null } => "You and the release added it with different settings.",
        _ => "One version changed its type, and the other changed it too.",
    };

    private static string Shown(string value) => value.Length == 0 ? "nothing" : value;

    /// <summary>Without a title, the fields never conflict.</summary>
    private JsonObject MergeFields(string? title, Sides<JsonObject?> part)
    {
        var merged = new JsonObject();
        var filled = part.Select(WithDefaults);
        foreach (var name in part.All.SelectMany(one => one ?? []).Select(field => field.Key).Distinct())
        {
            var meaning = filled.Select(one => MeaningOf(one, name));
            if (MergeField(Remarks.Contains(name) ? null : title, part, name, meaning) is { } value)
                merged[name] = value;
        }

        return merged;
    }

    private JsonNode? MergeField(string? title, Sides<JsonObject?> part, string name, Sides<string> meaning)
    {
        var field = part.Select(one => one?[name]);
        if (Maps.Contains(name))
            return MergeFields(title, field.Select(one => one as JsonObject));
        if (field.All.All(one => one is null or JsonArray))
        {
            var items = field.Select(FlatWorkflow.Items);
            if (Declarations.Contains(name))
                return MergeDeclarations(name, items);
            if (name == "connections")
                return _order.MergeConnections(items);
            if (name == "activities" && References.Text(part.Yours?["type"]) == "Elsa.Sequence")
                return _order.MergeSequence(items);
            if (name == "activities")
                return OrderMerge.MergeSet(items);
        }

        var (_, yours, shipped) = meaning.Select(Shown);
        if (meaning.IsDisputed && title is not null)
            conflicts.Add(new(title, $"You set '{name}' to {yours}, and the release to {shipped}."));
        return (meaning.IsEdited ? field.Yours : field.Shipped)?.DeepClone();
    }

    private JsonArray MergeDeclarations(string list, Sides<List<JsonObject>> items)
    {
        var kind = char.ToUpperInvariant(list[0]) + list[1..^1];
        var merged =
            from name in items.All.SelectMany(all => all).Select(item => $"{item["name"]}").Distinct()
            let declared = items.Select(all => all.Find(item => $"{item["name"]}" == name))
            select Merge($"{kind} '{name}'", declared);
        return [.. merged.OfType<JsonNode>()];
    }

    private JsonObject WithDefaults(JsonObject? part)
    {
        var filled = (JsonObject?)part?.DeepClone() ?? [];
        InputDefaults.Fill(filled, registry);
        return filled;
    }

    private string? MeaningOf(JsonObject? part)
    {
        if (part is null)
            return null;

        var filled = WithDefaults(part);
        var fields =
            from name in filled.Select(field => field.Key).Except(Remarks).Order(StringComparer.Ordinal)
            let meaning = MeaningOf(filled, name)
            where meaning.Length > 0
            select $"{name}: {meaning}";
        return string.Join('\n', fields);
    }

    private string MeaningOf(JsonObject part, string name) => part[name] switch
    {
        JsonObject map when Maps.Contains(name) => MeaningOf(map)!,
        JsonArray list when Declarations.Contains(name) =>
            string.Join('\n', FlatWorkflow.Items(list).Select(MeaningOf)),
        var value => _outline.IsOwnCluster(name, value) ? "" : _outline.Setting(value),
    };
}
