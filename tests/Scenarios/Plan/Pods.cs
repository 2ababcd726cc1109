using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios.Plan;

/// <summary>Writes workloads as one line of YAML each. Their pods have the label app.</summary>
internal static class Pods
{
    public static string Deployment(string name, string pod = "", int replicas = 1, string container = "") =>
        Object("apps/v1", "Deployment", name, $"replicas: {replicas}, {Selector(name)}, {Template(name, pod, container)}");

    /// <summary>Each replica has a volume.</summary>
    public static string StatefulSet(string name, int replicas)
    {
        const string Claim = "{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}";
        var spec = $"replicas: {replicas}, {Selector(name)}, {Template(name, "", "")}, volumeClaimTemplates: [{Claim}]";
        return Object("apps/v1", "StatefulSet", name, spec);
    }

    public static string Job(string name, string spec, string pod, string script = "sleep infinity")
    {
        var template = Template(name, $"restartPolicy: Never, {pod}", $"command: [sh, -c, '{script}']");
        return Object("batch/v1", "Job", name, $"{spec}, {template}");
    }

    public static string Budget(string name, string rule) =>
        Object("policy/v1", "PodDisruptionBudget", name, $"{rule}, {Selector(name)}");

    public static string Service(string name, int nodePort) =>
        Object("v1", "Service", name, $"type: NodePort, ports: [{{port: 80, nodePort: {nodePort}}}]");

    public static string On(string node) =>
        $"nodeSelector: {{kubernetes.io/hostname: demo-{node}}}, tolerations: [{{key: node-role.kubernetes.io/control-plane, operator: Exists}}]";

    public static string Apart(string name) =>
        "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: "
        + $"[{{topologyKey: kubernetes.io/hostname, labelSelector: {{matchLabels: {{app: {name}}}}}}}]}}}}";

    public static async Task StartAsync(Stage stage, params string[] objects)
    {
        var file = stage.Write(string.Concat(objects.Select(one => $"---\n{one}\n")));
        (await stage.KubectlAsync("apply", "-f", file)).ShouldSucceed();
        await SettleAsync(stage);
    }

    public static Task SettleAsync(Stage stage) => Task.Delay(TimeSpan.FromMinutes(2), stage.Clock);

    /// <summary>The label app of each pod in this phase.</summary>
    public static Task<string> InPhaseAsync(Stage stage, string phase) =>
        Applications.ReadAsync(stage, $"pods --field-selector status.phase={phase}", "items[*].metadata.labels.app");

    private static string Object(string version, string kind, string name, string spec) =>
        $"{{apiVersion: {version}, kind: {kind}, metadata: {{name: {name}}}, spec: {{{spec}}}}}";

    private static string Selector(string name) => $"selector: {{matchLabels: {{app: {name}}}}}";

    private static string Template(string name, string pod, string container) =>
        $"template: {{metadata: {{labels: {{app: {name}}}}}, "
        + $"spec: {{containers: [{{name: app, image: app, {container}}}], {pod}}}}}";
}
