using System.Text.RegularExpressions;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Clusters.Specs;

/// <summary>Checks the spec's manifests and charts, and puts them in order.</summary>
internal static partial class ApplicationRules
{
    public static bool Concerns(string path) => path.Split('[', '.')[0] is "manifests" or "charts";

    public static List<(string Path, ApplicationSpec Entry)> Entries(ClusterSpec spec) =>
    [
        .. spec.Manifests.Select((manifest, index) => ($"manifests[{index}]", (ApplicationSpec)manifest)),
        .. spec.Charts.Select((chart, index) => ($"charts[{index}]", (ApplicationSpec)chart)),
    ];

    /// <summary>Leaves out the entries that wait for each other.</summary>
    public static List<ApplicationSpec> InOrder(ClusterSpec spec)
    {
        var (left, ordered) = (Entries(spec).ConvertAll(item => item.Entry), new List<ApplicationSpec>());
        while (left.Find(entry => entry.After.Count == 0 || !left.Exists(other => entry.After.Contains(other.Name))) is { } next)
        {
            ordered.Add(next);
            left.Remove(next);
        }

        return ordered;
    }

    public static IEnumerable<ConfigurationFault> Faults(ClusterSpec spec)
    {
        if (!HelmVersion().IsMatch(spec.HelmVersion))
            yield return new("helmVersion", $"'{spec.HelmVersion}' is not a version of Helm 4; one is {Pins.Helm}.");
        var (entries, ordered) = (Entries(spec), InOrder(spec));
        var (names, owners) = (new HashSet<string>(StringComparer.Ordinal), new Dictionary<string, string>(StringComparer.Ordinal));
        var aliases = AliasBudget.OfNewText();
        foreach (var (path, entry) in entries)
        {
            if (!names.Add(entry.Name))
                yield return new($"{path}.name", $"Another manifest or chart is called '{entry.Name}' too.");
            foreach (var unknown in entry.After.Where(name => !entries.Exists(other => other.Entry.Name == name)))
                yield return new($"{path}.after", $"No manifest or chart is called '{unknown}'.");
            if (!ordered.Contains(entry))
                yield return new($"{path}.after", $"'{entry.Name}' can never be installed, because the names in 'after' form a cycle.");
            var own = entry is ChartSpec chart ? OfChart(chart) : OfManifest((ManifestSpec)entry, owners, aliases);
            foreach (var fault in OfBoth(entry).Concat(own))
                yield return fault with { Path = $"{path}.{fault.Path}" };
        }
    }

    private static IEnumerable<ConfigurationFault> OfBoth(ApplicationSpec entry)
    {
        // Helm allows no longer name for a release.
        if (entry.Name.Length > 53 || !Label().IsMatch(entry.Name))
            yield return new("name", $"'{entry.Name}' is not a valid name: use 1 to 53 lower-case letters, digits and dashes.");
        if (!Label().IsMatch(entry.Namespace))
            yield return new("namespace", $"'{entry.Namespace}' is not a namespace: use 1 to 63 lower-case letters, digits and dashes.");
        if (entry.Mode is not (ApplicationSpec.Sync or ApplicationSpec.Once))
            yield return new("mode", $"'{entry.Mode}' is not known; use sync or once.");
        if (entry.Url.Length > 0 && AddressFault(entry.Url, "https", "http") is { } fault)
            yield return new("url", fault);
        if (entry.Url.Length > 0 && !Sha256().IsMatch(entry.Sha256))
            yield return new("sha256", "An address needs the SHA-256 of its file: the 64 hexadecimal digits that sha256sum prints.");
        if (entry.Url.Length == 0 && entry.Sha256.Length > 0)
            yield return new("sha256", "It belongs to url, which is empty. Leave it out.");
    }

    private static IEnumerable<ConfigurationFault> OfManifest(ManifestSpec manifest, Dictionary<string, string> owners, AliasBudget aliases)
    {
        if (manifest.Url.Length > 0 == manifest.Content.Length > 0)
            return [new("content", "Write either content or url.")];
        if (manifest.Url.Length > 0)
            return [];
        var (objects, faults) = ManifestText.ReadContent(manifest.Content, aliases);
        foreach (var item in objects)
        {
            var space = item["metadata"]!["namespace"]?.ToString() ?? manifest.Namespace;
            var identity = $"{item["apiVersion"]} {item["kind"]} {space} {item["metadata"]!["name"]}";
            if (!owners.TryAdd(identity, manifest.Name))
                faults.Add($"{ManifestText.Title(item)} is already part of manifest '{owners[identity]}'. Keep one.");
            faults.AddRange(SecretReferences.FaultsOfObject(item));
        }

        return faults.Select(fault => new ConfigurationFault("content", fault));
    }

    private static IEnumerable<ConfigurationFault> OfChart(ChartSpec chart)
    {
        foreach (var fault in SecretReferences.Faults(chart.Values.ToJson()))
            yield return new("values", fault);
        if (chart.Url.Length > 0 == chart.Repository.Length > 0)
        {
            yield return new("repository", "Write either repository or url.");
            yield break;
        }

        if (chart.Url.Length > 0)
        {
            if (chart.Chart.Length + chart.Version.Length > 0)
                yield return new("url", "An archive contains one version of one chart. Leave out chart and version.");
            yield break;
        }

        if (AddressFault(chart.Repository, "https", "http", "oci") is { } address)
            yield return new("repository", address);
        if (chart.Chart.Length > 0 && !ChartName().IsMatch(chart.Chart))
            yield return new("chart", $"'{chart.Chart}' is not a chart's name. Write it without its repository, as in cert-manager.");
        if (!ChartVersion().IsMatch(chart.Version))
            yield return new("version", $"'{chart.Version}' is not an exact version; write three numbers, as in 1.2.3.");
    }

    private static string? AddressFault(string text, params string[] schemes)
    {
        var hasScheme = schemes.Any(scheme => text.StartsWith($"{scheme}://", StringComparison.Ordinal));
        if (!hasScheme || !Uri.TryCreate(text, UriKind.Absolute, out var url) || url.Host.Length == 0 || text.Any(char.IsWhiteSpace))
            return $"It is not an address that begins with {string.Join(" or ", schemes.Select(scheme => $"{scheme}://"))}.";
        return url.UserInfo.Length > 0
            ? "It has a user or password in it, which every viewer could read. Store them with `masterplan registry-login`."
            : null;
    }

    [GeneratedRegex(@"\A[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?\z")]
    private static partial Regex Label();

    [GeneratedRegex(@"\A[0-9a-fA-F]{64}\z")]
    private static partial Regex Sha256();

    [GeneratedRegex(@"\A[A-Za-z0-9][A-Za-z0-9._-]{0,127}\z")]
    private static partial Regex ChartName();

    [GeneratedRegex(@"\Av?[0-9]+\.[0-9]+\.[0-9]+(-[0-9A-Za-z.-]+)?(\+[0-9A-Za-z.-]+)?\z")]
    private static partial Regex ChartVersion();

    [GeneratedRegex(@"\Av4\.[0-9]{1,4}\.[0-9]{1,4}\z")]
    private static partial Regex HelmVersion();
}
