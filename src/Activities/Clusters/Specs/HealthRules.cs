using System.Text.RegularExpressions;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Clusters.Specs;

/// <summary>Checks the spec's health checks and its fields for automatic patches.</summary>
internal static partial class HealthRules
{
    private const int MostChecks = 50;

    /// <summary>Each check with the path of its item.</summary>
    public static IReadOnlyList<(string Path, HealthCheckSpec Check)> Checks(HealthSpec health) =>
        [.. Items("http", health.Http), .. Items("prometheus", health.Prometheus), .. Items("jobs", health.Jobs)];

    /// <summary>Null unless the host is that of a Service, as in NAME.NAMESPACE.svc.</summary>
    internal static (string Name, string Namespace)? ServiceOf(Uri url, ClusterSpec spec) => url.Host.TrimEnd('.').Split('.', 3) switch
    {
        [var name, var space, var rest] when rest == "svc" || rest == $"svc.{spec.Kubernetes.ClusterDomain}" => (name, space),
        _ => null,
    };

    internal static IEnumerable<ConfigurationFault> Faults(ClusterSpec spec)
    {
        var (kubernetes, health) = (spec.Kubernetes, spec.Health);
        if (kubernetes.AutoUpgrade is not (KubernetesSpec.Off or KubernetesSpec.Patch))
            yield return new("kubernetes.autoUpgrade", $"'{kubernetes.AutoUpgrade}' is not known; use off or patch.");
        if (kubernetes.AutoUpgradeAfterDays is < 0 or > 90)
            yield return new("kubernetes.autoUpgradeAfterDays", $"{kubernetes.AutoUpgradeAfterDays} is not possible; use 0 to 90.");
        if (health.WatchMinutes is < 1 or > 1440)
            yield return new("health.watchMinutes", $"{health.WatchMinutes} is not possible; use 1 to 1440.");
        if (health.ToleranceSeconds is < 0 or > 3600)
            yield return new("health.toleranceSeconds", $"{health.ToleranceSeconds} is not possible; use 0 to 3600.");

        var (checks, names) = (Checks(health), new HashSet<string>(StringComparer.Ordinal));
        if (checks.Count > MostChecks)
            yield return new("health", $"{checks.Count} checks are too many; at most {MostChecks} are possible.");
        foreach (var (path, check) in checks)
        {
            if (check.Name.Length > 30 || !Label().IsMatch(check.Name))
                yield return new($"{path}.name", $"'{check.Name}' is not a valid name: use 1 to 30 lower-case letters, digits and dashes.");
            else if (!names.Add(check.Name))
                yield return new($"{path}.name", $"Another check is called '{check.Name}' too.");
            foreach (var fault in Of(check, spec))
                yield return fault with { Path = $"{path}.{fault.Path}" };
        }
    }

    private static IEnumerable<(string, HealthCheckSpec)> Items(string field, IEnumerable<HealthCheckSpec> checks) =>
        checks.Select((check, index) => ($"health.{field}[{index}]", check));

    private static IEnumerable<ConfigurationFault> Of(HealthCheckSpec check, ClusterSpec spec) => check switch
    {
        HttpCheckSpec http => OfRequest(http, spec).Concat(OfHttp(http)),
        PrometheusCheckSpec query => OfRequest(query, spec).Concat(OfQuery(query)),
        _ => OfJob((JobCheckSpec)check),
    };

    private static IEnumerable<ConfigurationFault> OfRequest(RequestCheckSpec check, ClusterSpec spec)
    {
        if (!Uri.TryCreate(check.Url, UriKind.Absolute, out var url) || url.Scheme is not ("http" or "https"))
            yield return new("url", "It is not an address that begins with http:// or https://.");
        else if (url.UserInfo.Length > 0 || check.Url.Contains("${", StringComparison.Ordinal))
            yield return new("url", "An address takes no user, password or secret. Use the field authorization.");
        else if (check.Authorization.Length > 0 && ServiceOf(url, spec) is not null)
            yield return new("authorization", "The API server does not pass this header on to a Service. Use a Job, or another address.");

        if (check.Authorization.Length > 0 && !Authorization().IsMatch(check.Authorization))
        {
            yield return new("authorization", "Every viewer can read the spec. Store the value with "
                + "`masterplan secrets set CLUSTER NAME`, and write Bearer ${secret:NAME} or Basic ${secret:NAME}.");
        }
    }

    private static IEnumerable<ConfigurationFault> OfHttp(HttpCheckSpec check)
    {
        if (check.Status is not (0 or (>= 200 and <= 599)))
            yield return new("status", $"{check.Status} is not a status; use 200 to 599, or leave it out.");
    }

    private static IEnumerable<ConfigurationFault> OfQuery(PrometheusCheckSpec check)
    {
        if (string.IsNullOrWhiteSpace(check.Query))
            yield return new("query", "Write a query, as in up{job=\"shop\"}.");
        if (check.Min.Length + check.Max.Length == 0)
            yield return new("min", "Name the limits of the query's values: min, max or both.");
        foreach (var (field, text) in new[] { ("min", check.Min), ("max", check.Max) })
        {
            if (text.Length > 0 && PrometheusCheckSpec.Number(text) is null)
                yield return new(field, $"'{text}' is not a number; one is 0.01.");
        }

        if (PrometheusCheckSpec.Number(check.Min) > PrometheusCheckSpec.Number(check.Max))
            yield return new("max", $"{check.Max} is lower than min, so the check can never pass.");
    }

    private static IEnumerable<ConfigurationFault> OfJob(JobCheckSpec check)
    {
        if (!Label().IsMatch(check.Namespace))
            yield return new("namespace", $"'{check.Namespace}' is not a namespace: use 1 to 63 lower-case letters, digits and dashes.");
        if (check.Image.Length == 0 || check.Image.Any(char.IsWhiteSpace))
            yield return new("image", "Name an image, as in docker.io/library/busybox:1.37.");
        if (check.Command is [var only] && only.Any(char.IsWhiteSpace))
            yield return new("command", "No shell reads it. Write the program and its arguments as a list, as in [sh, -c, 'exit 0'].");
        if (check.Command.Any(word => word.Contains("${secret:", StringComparison.Ordinal)))
            yield return new("command", "A command takes no reference to a secret. Use envFromSecret.");
        foreach (var (field, name) in new[] { ("serviceAccount", check.ServiceAccount), ("envFromSecret", check.EnvFromSecret) })
        {
            if (name.Length > 0 && !Array.TrueForAll(name.Split('.'), Label().IsMatch))
                yield return new(field, $"'{name}' is not an object's name: use lower-case letters, digits, dots and dashes.");
        }

        if (check.RunAsUser < 0)
            yield return new("runAsUser", $"{check.RunAsUser} is not a user's number.");
        if (check.TimeoutSeconds is < 10 or > 3600)
            yield return new("timeoutSeconds", $"{check.TimeoutSeconds} is not possible; use 10 to 3600.");
    }

    [GeneratedRegex(@"\A[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?\z")]
    internal static partial Regex Label();

    [GeneratedRegex(@"\A([A-Za-z-]{1,20} )?\$\{secret:[a-z0-9][a-z0-9-]{0,62}\}\z")]
    private static partial Regex Authorization();
}
