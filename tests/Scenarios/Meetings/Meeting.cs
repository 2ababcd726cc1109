using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios.Meetings;

internal static class Meeting
{
    public const string Old = "v1.36.8";
    public const string Patch = "v1.36.9";
    public const string Minor = "v1.37.1";

    private const string NoAddOns = "addOns: { coreDns: false, metricsServer: false, ingress: none, volumes: false, networkPolicies: false }";

    public static Task<Ended> ApplyAsync(this Stage stage, int workers, string more) =>
        stage.RunAsync("bootstrap", "demo", "--spec", stage.Spec(1, workers, $"{NoAddOns}\n{more}"));

    /// <summary>A pod on this node that no drain may evict, until the budget 'web' is deleted.</summary>
    public static Task GuardAsync(this Stage stage, string node) =>
        stage.DeployAsync("web", 1, $"nodeSelector: {{ kubernetes.io/hostname: {node} }}", budget: "maxUnavailable: 0");

    public static async Task DeployAsync(this Stage stage, string name, int replicas, string pod = "", string container = "", string budget = "maxUnavailable: 1")
    {
        var manifest = $$"""
            apiVersion: apps/v1
            kind: Deployment
            metadata: { name: {{name}} }
            spec:
              replicas: {{replicas}}
              selector: { matchLabels: { app: {{name}} } }
              template:
                metadata: { labels: { app: {{name}} } }
                spec: { containers: [{ name: app, image: app, {{container}} }], {{pod}} }
            ---
            apiVersion: policy/v1
            kind: PodDisruptionBudget
            metadata: { name: {{name}} }
            spec: { {{budget}}, selector: { matchLabels: { app: {{name}} } } }
            """;
        (await stage.KubectlAsync("apply", "-f", stage.Write(manifest))).ShouldSucceed();
        (await stage.KubectlAsync("rollout", "status", "deployment", name)).ShouldSucceed();
    }

    /// <summary>A web server that answers with this status. Returns its address.</summary>
    public static string Answer(this Stage stage, Func<int> status) => stage.Listen(context =>
    {
        context.Response.StatusCode = status();
        return Task.CompletedTask;
    });

    public static async Task<Line> StatusAsync(this Stage stage) => (await stage.RunAsync("status", "demo")).ShouldSucceed().Summary;

    public static async Task<string> StatusOfAsync(this Stage stage, string run) =>
        new Line((await stage.RunAsync("runs", "show", run)).ShouldSucceed().Summary["run"])["status"];

    public static async Task<string> ReplicasAsync(this Stage stage, string name) =>
        (await stage.KubectlAsync("get", "deployment", name, "-o", "jsonpath={.spec.replicas}")).ShouldSucceed().Output;
}
