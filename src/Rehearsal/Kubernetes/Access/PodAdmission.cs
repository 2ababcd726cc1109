using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes.Admission;
using Masterplan.Rehearsal.Kubernetes.Api;
using Masterplan.Rehearsal.Kubernetes.Components;
using Masterplan.Rehearsal.Kubernetes.Objects;

namespace Masterplan.Rehearsal.Kubernetes.Access;

/// <summary>The admission plugins ServiceAccount and PodSecurity, and the injector of a service mesh.</summary>
internal static class PodAdmission
{
    private const string Sidecar = """
        name: istio-proxy
        image: docker.io/istio/proxyv2
        command: [sleep, infinity]
        securityContext:
          runAsNonRoot: true
          allowPrivilegeEscalation: false
          capabilities: {drop: [ALL]}
          seccompProfile: {type: RuntimeDefault}
        """;

    /// <summary>Reads an AdmissionConfiguration. Without one, only the labels of namespaces apply.</summary>
    public static PodSecuritySpec SettingsOf(JsonNode? file)
    {
        var plugin = file.Items("plugins").FirstOrDefault(one => one.Text("name") == "PodSecurity");
        return new()
        {
            Level = plugin.Text("configuration", "defaults", "enforce") ?? "privileged",
            ExemptNamespaces = [.. plugin.Texts("configuration", "exemptions", "namespaces")],
        };
    }

    /// <summary>As Istio does without native sidecars, it adds an ordinary container that never ends.</summary>
    public static void InjectSidecar(ApiCluster cluster, JsonObject pod)
    {
        var space = cluster.Objects.Find("namespaces", "", pod.Namespace());
        var isInjected = pod.Items("spec", "containers").Any(container => container.Text("name") == "istio-proxy");
        if (!isInjected && space.Text("metadata", "labels", "istio-injection") == "enabled")
            (pod.At("spec", "containers") as JsonArray)?.Add(Yaml.Parse(Sidecar));
    }

    public static void Check(ApiCluster cluster, JsonObject pod)
    {
        var scope = pod.Namespace();
        var account = pod.Text("spec", "serviceAccountName") ?? "";
        var space = cluster.Objects.Find("namespaces", "", scope);
        var refusal = PodStandards.Refusal(cluster.PodSecurity, scope, space, pod["spec"]);
        if (account is not ("" or "default")
            && cluster.Objects.Find("serviceaccounts", scope, account) is null)
            refusal = $"error looking up service account {scope}/{account}: not found";

        var name = pod.Text("metadata", "generateName") ?? pod.Name();
        if (refusal is not null)
            throw new ApiException(403, "Forbidden", $"pods \"{name}\" is forbidden: {refusal}");
    }

    /// <summary>A controller reports a refused pod in an event. Returns null then.</summary>
    public static JsonObject? TryCreate(ApiCluster cluster, JsonObject owner, JsonObject pod)
    {
        try
        {
            return cluster.Objects.Create("pods", owner.Namespace(), pod);
        }
        catch (ApiException refusal) when (refusal.Code == 403)
        {
            if (!cluster.Objects.Find("namespaces", "", owner.Namespace()).IsEnding())
                Bootstrap.Ensure(cluster, "events", owner.Namespace(), EventOf(owner, refusal));
            return null;
        }
    }

    private static JsonObject EventOf(JsonObject owner, ApiException refusal) => Json.Of(
        ("metadata", Json.Of(("name", $"{owner.Uid()}.{owner.Number("metadata", "generation")}"))),
        ("involvedObject", Json.Of(
            ("kind", owner.Text("kind")), ("name", owner.Name()), ("uid", owner.Uid()))),
        ("type", "Warning"),
        ("reason", "FailedCreate"),
        ("message", $"Error creating: {refusal.Message}"));
}
