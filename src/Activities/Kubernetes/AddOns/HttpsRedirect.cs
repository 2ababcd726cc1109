using System.Text.RegularExpressions;
using Masterplan.Activities.Clusters.Specs;

namespace Masterplan.Activities.Kubernetes.AddOns;

/// <summary>Traefik's middleware that redirects to HTTPS, and the admission policy that gives it to each Ingress with TLS.</summary>
internal static class HttpsRedirect
{
    private const string Policy = "MutatingAdmissionPolicy";

    private const string AcmePath = ".well-known/acme-challenge/";

    /// <summary>Kubernetes serves admission policies that mutate from this minor version on, and before it only as a beta.</summary>
    private const int StableMinor = 36;

    /// <summary>Matches every plain address outside ACME's path. The groups are the host and the rest.</summary>
    public static string Pattern => $"^http://([^/:]+)(?::[0-9]+)?(/{NotBeginningWith(AcmePath)})$";

    public static void Adjust(List<JsonObject> objects, ClusterSpec spec)
    {
        if (!spec.RedirectsToHttps())
            objects.Single(item => (string?)item["kind"] == "ConfigMap")["data"]!.AsObject().Remove("redirect.yaml");

        var isStable = KubernetesVersion.Parse(spec.Kubernetes.Version).Minor >= StableMinor;
        var hasBeta = spec.Kubernetes.ApiServer.FeatureGates.GetValueOrDefault(Policy) == "true";
        if (!spec.RedirectsToHttps() || !(isStable || hasBeta))
            objects.RemoveAll(IsOfPolicy);
        else if (!isStable)
            objects.FindAll(IsOfPolicy).ForEach(item => item["apiVersion"] = "admissionregistration.k8s.io/v1beta1");
    }

    private static bool IsOfPolicy(JsonObject item) => $"{item["kind"]}".StartsWith(Policy, StringComparison.Ordinal);

    /// <summary>Go's regular expressions cannot look ahead. A text ends here, differs here, or differs later.</summary>
    private static string NotBeginningWith(string prefix)
    {
        var first = Regex.Escape(prefix[..1]);
        var later = prefix.Length > 1 ? $"|{first}{NotBeginningWith(prefix[1..])}" : "";
        return $"(?:|[^{first}].*{later})";
    }
}
