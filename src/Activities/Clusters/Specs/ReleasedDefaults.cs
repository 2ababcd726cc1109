namespace Masterplan.Activities.Clusters.Specs;

/// <summary>The values of fields that a cluster's record lacks, because an earlier release wrote it.</summary>
internal static class ReleasedDefaults
{
    /// <summary>
    /// The defaults of format 1, which stored only the user's text. Its lines never change. A new field adds a line with the value that
    /// leaves existing clusters as they are.
    /// </summary>
    internal static JsonElement OfExistingClusters { get; } = Load();

    /// <summary>A later add-on needs no line: it is off, and gets the image of the release that switches it on.</summary>
    internal static object Of(SpecField field)
    {
        if (OfExistingClusters.TryGetProperty(field.KeyOfDefault, out var value))
            return field.Read(value);
        return field is { Owner: AddOnsSpec, Value: bool } ? false : field.Value;
    }

    private static JsonElement Load()
    {
        using var stream = typeof(ReleasedDefaults).Assembly.GetManifestResourceStream("Specs/existing-clusters.json")!;
        using var document = JsonDocument.Parse(stream);
        return document.RootElement.Clone();
    }
}
