using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Artifacts;
using Masterplan.Activities.Records;
using Masterplan.Activities.Specs;

namespace Masterplan.Activities.AddOns;

/// <summary>
/// The Gateway API's CRDs.
/// Existing ones are never changed or deleted, because the user's routes would go with them.
/// </summary>
internal static class GatewayDefinitions
{
    private const string Release = "v1.6.1";
    private const string Group = "gateway.networking.k8s.io";

    private static readonly (string Plural, string Sha256)[] Files =
    [
        ("backendtlspolicies", "0d48c9e4b53dd9510cf615b9b1192d9d7afb07a1cc0498c9515627cb1c075419"),
        ("gatewayclasses", "53710048ba26f8620eed59d5e51b157ecf040daf5c6eef31a4b991e0808c4be5"),
        ("gateways", "25b885f5870b8fff1ae82efa2628b2761cef3745900c2aecf8fb76629a01255a"),
        ("grpcroutes", "53a8d029da8f07e55d3fa58a5cf6de5950dab19fbb8d6a8082fb5e51ca5ef6fc"),
        ("httproutes", "a424a0d6c953b162e71d1d97bb7e75012d8f1ac264e7274f2763d1b96ab39852"),
        ("listenersets", "bf4d4b02564999b2558b96e31465129895db9b3a8adfb90adb9c80eac52a3a70"),
        ("referencegrants", "8c645e9333cfa67790cc2a53e0c00076f88b2bd4230d2b49688c78bc34f9b2c3"),
        ("tcproutes", "d5104d0cf30e924f5e3c9e2e76abd46876401c34ca33b9e79321523eee78c7f6"),
        ("tlsroutes", "bb8b67926e5d9652cbfd2e19063b7c1d9e78806c9dd671608f57baef2f2e3bbb"),
        ("udproutes", "4b80684c2bf8ef4b0a2a3ab45164ac9f96258fc69912645ff50ced595b0aa6de"),
    ];

    public static IEnumerable<string> Urls(ClusterSpec spec) =>
        spec.AddOns.Runs(IngressRules.Traefik) ? Files.Select(file => UrlOf(file.Plural)) : [];

    /// <summary>A preview downloads nothing, and gets only their names.</summary>
    public static async Task<List<JsonObject>> MissingAsync(ClusterScope scope, KubernetesApi api)
    {
        var missing = new List<JsonObject>();
        foreach (var (plural, sha256) in Files)
        {
            var named = new JsonObject
            {
                ["apiVersion"] = "apiextensions.k8s.io/v1",
                ["kind"] = "CustomResourceDefinition",
                ["metadata"] = new JsonObject { ["name"] = $"{plural}.{Group}" },
            };
            if (await api.GetAsync(ObjectPath.Of(named), scope.CancellationToken) is not { } live)
                missing.Add(
                    scope.Preview is null ? await DownloadAsync(scope, UrlOf(plural), sha256) : named);
            else if (live["spec"]!["versions"]!.AsArray().All(version => (string?)version!["name"] != "v1"))
                scope.Warn(
                    $"The CRD {plural}.{Group} lacks the version v1, so Traefik may serve no routes. "
                    + $"Apply that of {Release}.");
        }

        return missing;
    }

    private static async Task<JsonObject> DownloadAsync(ClusterScope scope, string url, string sha256)
    {
        if (scope.Service<IArtifactSource>().Substitute(url) is not { } text)
        {
            var content = await scope.Service<PinnedDownloads>()
                .ReadAsync(
                    NodeArtifacts.Download(scope.Plan.Spec, url),
                    scope.Plan.Spec.Artifacts.Checksums.GetValueOrDefault(url, sha256),
                    scope.MirrorLogin(),
                    scope.CancellationToken);
            text = Encoding.UTF8.GetString(content);
        }

        var definition = YamlObjects.Parse(text)[0];
        definition.Remove("status");
        return definition;
    }

    private static string UrlOf(string plural) =>
        $"https://raw.githubusercontent.com/kubernetes-sigs/gateway-api/{Release}"
        + $"/config/crd/standard/{Group}_{plural}.yaml";
}
