using System.Text.RegularExpressions;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Clusters.Specs;

/// <summary>The issuers of service account tokens.</summary>
internal static partial class TokenIssuers
{
    /// <summary>The first one is written into new tokens. The built-in one is last, unless the spec gives it a place.</summary>
    public static IEnumerable<string> Of(ClusterSpec spec) =>
        spec.Kubernetes.ServiceAccountIssuers.Union([$"https://kubernetes.default.svc.{spec.Kubernetes.ClusterDomain}"]);

    /// <summary>With any of these faults, an API server does not start or publishes no keys.</summary>
    public static IEnumerable<ConfigurationFault> Faults(ClusterSpec spec)
    {
        var seen = new HashSet<string>(StringComparer.Ordinal);
        foreach (var (index, issuer) in spec.Kubernetes.ServiceAccountIssuers.Index())
        {
            // A control character is reported for the whole list.
            if (issuer.Any(char.IsControl))
                continue;
            var path = $"kubernetes.serviceAccountIssuers[{index}]";
            if (!Address().IsMatch(issuer) || !Uri.TryCreate(issuer, UriKind.Absolute, out _))
                yield return new(path, $"'{issuer}' is not an https address without user and query; one is https://id.example.org/prod.");
            else if (!seen.Add(issuer))
                yield return new(path, $"'{issuer}' is listed twice.");
            else if (issuer == spec.Access.Oidc.Issuer)
                yield return new(path, $"'{issuer}' is also access.oidc.issuer. People and service accounts need different issuers.");
        }
    }

    [GeneratedRegex(@"^https://[A-Za-z0-9.-]{1,253}(:[0-9]{1,5})?(/[A-Za-z0-9._~/-]{0,1000})?\z")]
    private static partial Regex Address();
}
