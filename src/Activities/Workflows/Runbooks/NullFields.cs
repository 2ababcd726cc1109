namespace Masterplan.Activities.Workflows.Runbooks;

/// <summary>Server-side apply cannot remove a field that another step has set. A merge patch can.</summary>
internal static class NullFields
{
    /// <summary>Moves the nulls outside lists into a merge patch. A mapping that had only nulls leaves the manifest too.</summary>
    public static JsonObject Extract(JsonObject manifest)
    {
        var patch = new JsonObject();
        foreach (var (name, value) in manifest.ToList())
        {
            if (value is null)
                patch[name] = null;
            else if (value is JsonObject inner && Extract(inner) is { Count: > 0 } nulls)
                patch[name] = nulls;

            if (patch.ContainsKey(name) && value is null or JsonObject { Count: 0 })
                manifest.Remove(name);
        }

        return patch;
    }

    public static bool AreIn(JsonObject patch, JsonNode? live) =>
        patch.Any(field => (live as JsonObject)?[field.Key] is { } value && (field.Value is not JsonObject inner || AreIn(inner, value)));
}
