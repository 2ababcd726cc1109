using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Artifacts;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Kubernetes.AddOns;

/// <summary>
/// The Gateway API's CRDs.
/// Existing ones are never changed or deleted, because the user's routes would go with them.
/// </summary>
internal static class GatewayDefinitions
{
    private const string Release = "v1.7.1";
    private const string Group = "gateway.networking.k8s.io";

    private static readonly (string Plural, string Sha256)[] Files =
    [
        ("backendtlspolicies", "27dd981c137669da8b56a0ecff28eadc71a05f79c4a57f422d0fede1cf3d867c"),
        ("gatewayclasses", "4f2f4356ac1af63122f4db3eb272ff0f8cfda108b1019d22b098cad15f26df60"),
        ("gateways", "3a90e25646561c70152e456e02561231ddd2958beea3976de54c6527b43b7bb1"),
        ("grpcroutes", "f29a23e28dd6b7979d9f623d92a0df34ca57df05ab7975d6cd6cd5192647e267"),
        ("httproutes", "2aea983654494e1e83a61c8550dfe73d8c02c8e30d4a263f31ba2005f2d9c50f"),
        ("listenersets", "b0b73b65dfebc46bfe7b51f146d0628882df72c8db2fe25292ff4ae67031f898"),
        ("referencegrants", "85ef1de386cc2b89ed80673ce860e389274ab5c40f912939eb6d05a42fa6a1f5"),
        ("tcproutes", "1b89e7ccedd020da6d5fed6cd50adb8bda0738b847f3da4a0c6f242a1c8affe0"),
        ("tlsroutes", "bc7d19f45de7e1ef4a59dcdf6879333398b736f180072103063d2f8ca5368a07"),
        ("udproutes", "992f14e7473781a74dff5ac7e686ad14a4ba427475f0ac6b79419f563ecc7f5b"),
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
            if (await api.GetAsync(ApiPath.Of(named), scope.CancellationToken) is not { } live)
                missing.Add(await scope.SideEffectAsync(() => DownloadAsync(scope, UrlOf(plural), sha256)) ?? named);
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
