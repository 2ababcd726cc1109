using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Kubernetes.Applications;

/// <summary>The values of the secrets that a spec refers to.</summary>
internal sealed class OwnSecrets(ClusterScope scope)
{
    private readonly Dictionary<string, string> _values = SecretReferences.Of(scope.Plan.Spec).Select(secret => secret.Name).Distinct()
        .ToDictionary(name => name, name => scope.Secrets.FindOwn(scope.Cluster, name) ?? "", StringComparer.Ordinal);

    private SecretMask Mask => field ??= new(Known(), "***");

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

    /// <summary>Call it before a message is shortened. A short rest of a secret cannot be recognized.</summary>
    public string Hide(string message) => Mask.Hide(message);

    private IEnumerable<string> Known()
    {
        var logins = scope.Secrets.RegistryLogins(scope.Cluster).Values
            .SelectMany(login => new[] { login.Password, login.Encoded() });

        return _values.Values
            .Concat(logins)
            .SelectMany(secret => secret.Split('\n', StringSplitOptions.TrimEntries).Append(secret));
    }
}
