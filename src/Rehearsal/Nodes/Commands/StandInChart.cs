using Masterplan.Rehearsal.Kubernetes.Objects;

namespace Masterplan.Rehearsal.Nodes.Commands;

/// <summary>
/// Every chart of a rehearsal has one Deployment with the value replicaCount, and the objects in the value extraObjects. Some well-known
/// charts have their main CRDs too, so that manifests can follow them.
/// </summary>
internal static class StandInChart
{
    /// <summary>Columns: chart, group, version, kind, plural, scope.</summary>
    private const string Definitions = """
        cert-manager cert-manager.io v1 ClusterIssuer clusterissuers Cluster
        cert-manager cert-manager.io v1 Issuer issuers Namespaced
        cert-manager cert-manager.io v1 Certificate certificates Namespaced
        argo-cd argoproj.io v1alpha1 Application applications Namespaced
        argo-cd argoproj.io v1alpha1 ApplicationSet applicationsets Namespaced
        argo-cd argoproj.io v1alpha1 AppProject appprojects Namespaced
        flux2 source.toolkit.fluxcd.io v1 GitRepository gitrepositories Namespaced
        flux2 kustomize.toolkit.fluxcd.io v1 Kustomization kustomizations Namespaced
        """;

    public static IReadOnlyList<JsonObject> Render(string release, string chart, string version, JsonObject values) =>
    [
        .. Definitions.Split('\n').Select(line => line.Split(' ')).Where(words => words[0] == chart).Select(Definition),
        .. values.Items("extraObjects").Select(item => item.Clone()),
        (JsonObject)Yaml.Parse($$"""
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: "{{release}}"}
            spec:
              {{Replicas(values)}}
              selector: {matchLabels: {app: "{{release}}"} }
              template:
                metadata: {labels: {app: "{{release}}"} }
                spec: {containers: [{name: main, image: "rehearsal.invalid/{{chart}}:{{version.Replace('+', '_')}}"}]}
            """)!,
    ];

    /// <summary>As in the chart that `helm create` writes.</summary>
    private static string Replicas(JsonObject values) =>
        values.Flag("autoscaling", "enabled") ? "" : $"replicas: {values.Number("replicaCount") ?? 1}";

    private static JsonObject Definition(string[] words) => (JsonObject)Yaml.Parse($$"""
        apiVersion: apiextensions.k8s.io/v1
        kind: CustomResourceDefinition
        metadata: {name: {{words[4]}}.{{words[1]}} }
        spec:
          group: {{words[1]}}
          scope: {{words[5]}}
          names: {kind: {{words[3]}}, plural: {{words[4]}} }
          versions: [{name: {{words[2]}}, served: true, storage: true}]
        """)!;
}
