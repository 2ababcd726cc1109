namespace Masterplan.Activities.Clusters.Specs;

/// <summary>A spec that is ready to be stored: the user's text, the value of every field, and these values as they are stored.</summary>
internal sealed record ResolvedSpec(string Yaml, ClusterSpec Spec, string Resolved)
{
    /// <summary>Checks the text, and completes it with the defaults of this release.</summary>
    public static ResolvedSpec OfNewCluster(string yaml, string name)
    {
        var draft = ClusterSpecReader.Bind(yaml, name, isStored: false);
        var (spec, written, faults) = draft;
        draft.Refuse(name, faults, ClusterSpecRules.Check(spec));
        spec = HookSpec.WithEvents(spec, stored: []);
        var replaced = SpecField.DefaultsOf(spec).Where(field => written.Contains(field.Path));
        return new(yaml, spec, ResolvedValues.Write(spec, spec.Kubernetes.Version, replaced));
    }
}

/// <summary>
/// The column Resolved. "values" has every field by its key. "defaults" has the cluster's defaults of the fields that the text names:
/// they apply again when a later text leaves those fields out.
/// "syntax" is the version of the text's syntax, by which a copy in a bucket is migrated.
/// </summary>
internal sealed class ResolvedValues
{
    public const int Syntax = 2;

    private readonly Dictionary<string, JsonElement> _values = new(StringComparer.Ordinal);
    private readonly Dictionary<string, JsonElement> _defaults = new(StringComparer.Ordinal);

    public ResolvedValues(string? json)
    {
        using var document = JsonDocument.Parse(json ?? "{}");
        foreach (var (name, target) in new[] { ("values", _values), ("defaults", _defaults) })
            if (document.RootElement.TryGetProperty(name, out var section))
                foreach (var pair in section.Clone().EnumerateObject())
                    target[pair.Name] = pair.Value;
    }

    public bool HasValues => _values.Count > 0;

    /// <summary>The version that the cluster was built with. Old files still name it.</summary>
    public string? FirstVersion => _values.TryGetValue(SpecField.Kubernetes, out var version) ? version.GetString() : null;

    public IEnumerable<string> Pools =>
        _values.TryGetValue(SpecField.Pools, out var names) ? names.EnumerateArray().Select(name => name.ToString()) : [];

    public static string Write(ClusterSpec spec, string firstVersion, IEnumerable<SpecField> defaults)
    {
        var values = ByKey(SpecField.AllOf(spec));
        values[SpecField.Kubernetes] = firstVersion;
        values[SpecField.Pools] = spec.WorkerPools.Select(pool => pool.Name).ToList();
        return JsonSerializer.Serialize(new { values, defaults = ByKey(defaults), syntax = Syntax });
    }

    public bool WasWritten(SpecField field) => _defaults.ContainsKey(field.Key);

    public object ValueOf(SpecField field) => Find(field, _values) ?? Find(field, _defaults) ?? ReleasedDefaults.Of(field);

    public object DefaultOf(SpecField field) => Find(field, _defaults) ?? ValueOf(field);

    private static object? Find(SpecField field, Dictionary<string, JsonElement> section) =>
        section.TryGetValue(field.Key, out var value) ? field.Read(value) : null;

    private static Dictionary<string, object> ByKey(IEnumerable<SpecField> fields) =>
        fields.DistinctBy(field => field.Key).ToDictionary(field => field.Key, field => field.Value, StringComparer.Ordinal);
}
