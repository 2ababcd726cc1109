namespace Masterplan.Activities.Applications;

/// <summary>The values of the secrets that a spec refers to.</summary>
internal sealed class OwnSecrets(ClusterScope scope)
{
    private const int ShortestHidden = 4;

    private readonly Dictionary<string, string> _values = SecretReferences.Of(scope.Plan.Spec).Select(secret => secret.Name).Distinct()
        .ToDictionary(name => name, name => scope.Secrets.FindOwn(scope.Cluster, name) ?? "", StringComparer.Ordinal);

    public JsonObject Expand(JsonObject node) => SecretReferences.Expand(node, _values)!.AsObject();

    public string Expand(string text) => $"{SecretReferences.Expand(text, _values)}";

    /// <summary>Changes with all that the entry installs, its secrets included.</summary>
    public string DigestOf(ApplicationSpec entry)
    {
        string[] source = entry is ChartSpec chart
            ? [chart.Repository, chart.ChartName(), chart.Version, $"{chart.Values}"]
            : [((ManifestSpec)entry).Content];
        var secrets = SecretReferences.NamesIn(entry).Select(name => _values[name]);
        string[] parts = [entry.Namespace, entry.Sha256.ToLowerInvariant(), .. source, .. secrets];
        return Convert.ToHexStringLower(SHA256.HashData(JsonSerializer.SerializeToUtf8Bytes(parts)));
    }

    public string Hide(string message)
    {
        var logins = scope.Secrets.RegistryLogins(scope.Cluster).Values.SelectMany(login => new[] { login.Password, login.Encoded() });
        var forms = _values.Values.Concat(logins).SelectMany(Forms).Where(form => form.Length >= ShortestHidden);
        return forms.OrderByDescending(form => form.Length)
            .Aggregate(message, (text, form) => text.Replace(form, "***", StringComparison.Ordinal));
    }

    private static IEnumerable<string> Forms(string secret) =>
    [
        Convert.ToBase64String(Encoding.UTF8.GetBytes(secret)),
        .. secret.Split('\n', StringSplitOptions.TrimEntries)
            .SelectMany(line => new[] { line, YamlText.DoubleQuoted(line)[1..^1], JsonEncodedText.Encode(line).Value }),
    ];
}
