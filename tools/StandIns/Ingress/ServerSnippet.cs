using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Masterplan.Rehearsal.Kubernetes.Objects;

namespace Masterplan.StandIns.Ingress;

/// <summary>
/// The one snippet that the stand-in understands: it includes a mounted Secret's files, which check the PROXY header's id.
/// </summary>
internal static partial class ServerSnippet
{
    /// <summary>
    /// Null if nothing is checked. The stand-in kubelet mounts no Secrets, so this follows the pod's volumes through the API.
    /// </summary>
    public static async Task<string?> TokenAsync(
        ApiClient api, string? snippet, IReadOnlyDictionary<string, string> environment, CancellationToken stop)
    {
        if (snippet is null)
            return null;
        var folder = GroupOf(Include(), snippet);
        var scope = $"/api/v1/namespaces/{environment["POD_NAMESPACE"]}";
        var pod = await api.GetAsync($"{scope}/pods/{environment["POD_NAME"]}", stop);
        var mount = pod.Items("spec", "containers")
            .SelectMany(container => container.Items("volumeMounts"))
            .FirstOrDefault(found => found.Text("mountPath") == folder);
        if (mount is null)
            return null;
        var name = pod.Items("spec", "volumes").Single(volume => volume.Text("name") == mount.Text("name")).Text("secret", "secretName");
        var secret = await api.GetAsync($"{scope}/secrets/{name}", stop) ?? throw new HttpRequestException($"secret {name} not found");
        var files = ((JsonObject)secret["data"]!).Where(file => file.Key.EndsWith(".conf", StringComparison.Ordinal));
        return GroupOf(Check(), string.Concat(files.Select(file => Encoding.UTF8.GetString(Convert.FromBase64String($"{file.Value}")))));
    }

    private static string GroupOf(Regex directive, string text) =>
        directive.Match(text) is { Success: true } match
            ? match.Groups[1].Value
            : throw new InvalidOperationException("nginx: [emerg] unknown directive in a snippet");

    [GeneratedRegex(@"^include (/[a-z/]+)/\*\.conf;\z")]
    private static partial Regex Include();

    [GeneratedRegex("""^if \(\$proxy_protocol_tlv_unique_id != "([0-9a-f]+)"\) \{\s+return 403;\s+\}\s*\z""")]
    private static partial Regex Check();
}
