using Masterplan.Rehearsals.Harness;

namespace Masterplan.Rehearsals;

public sealed class ExtraReplicaTests
{
    private const string NoAddOns = "addOns: { coreDns: false, metricsServer: false, ingress: none, volumes: false, networkPolicies: false }";
    private const string Target = "v1.37.1";

    private const string Autoscaler = """
        apiVersion: autoscaling/v2
        kind: HorizontalPodAutoscaler
        metadata: { name: scaled }
        spec: { minReplicas: 1, maxReplicas: 1, scaleTargetRef: { apiVersion: apps/v1, kind: Deployment, name: scaled } }
        """;

    private const string Service = """
        apiVersion: v1
        kind: Service
        metadata: { name: web }
        spec: { selector: { app: web }, ports: [{ port: 80 }] }
        """;

    [Fact]
    public async Task An_upgrade_moves_single_replicas_as_forecast_and_leaves_numbers_and_their_owners_as_they_were()
    {
        await using var stage = await StartAsync(workers: 2, "extraReplicaMinutes: 45");
        await ApplyAsync(stage, Deployment("web"), Service, Deployment("guarded"), Budget("guarded", "minAvailable: 1"),
            Deployment("scaled"), Autoscaler, Deployment("single", spec: "strategy: { type: Recreate }"));

        var forecast = (await stage.RunAsync("upgrade", "demo", "--to", Target, "--check")).ShouldSucceed().Lines
            .Select(line => line.Json.GetProperty("workload")).Select(one => $"{one.GetProperty("name")} {one.GetProperty("outcome")}");
        forecast.ShouldBe(["single interrupted", "guarded moves", "scaled moves", "web moves"]);

        var changes = await stage.ChangesAsync((await stage.RunAsync("upgrade", "demo", "--to", Target)).ShouldSucceed().Run);
        foreach (var name in new[] { "web", "guarded", "scaled" })
        {
            var moves = changes.Where(change => change.Contains($"'default/{name}", StringComparison.Ordinal)).ToList();
            string.Concat(moves.Select(Letter)).ShouldMatch(@"\A(UEB)+\z", string.Join('\n', moves));
        }

        changes.ShouldNotContain(change => change.Contains("Deployment 'default/single'", StringComparison.Ordinal));
        (await GetAsync(stage, "deployments", "{.items[*].spec.replicas}")).ShouldBe("1 1 1 1");
        (await GetAsync(stage, "hpa/scaled", "{.spec.minReplicas} {.spec.maxReplicas}")).ShouldBe("1 1");
        (await GetAsync(stage, "deployments,hpa", "{.items[*].metadata.managedFields[*].manager}")).ShouldNotContain("masterplan");
        await ApplyAsync(stage, Deployment("web", replicas: 3));

        static char Letter(string change) => change.Contains("Evicting", StringComparison.Ordinal) ? 'E' : change.EndsWith("back", StringComparison.Ordinal) ? 'B' : 'U';
    }

    private static async Task<Stage> StartAsync(int workers, string maintenance)
    {
        var stage = new Stage();
        await stage.BootstrapAsync(workers: workers);
        (await stage.RunAsync("bootstrap", "demo", "--spec", stage.Spec(1, workers, $"{NoAddOns}\nmaintenance: {{ {maintenance} }}"))).ShouldSucceed();
        return stage;
    }

    private static async Task ApplyAsync(Stage stage, params string[] manifests)
    {
        (await stage.KubectlAsync("apply", "--server-side", "-f", stage.Write(string.Join("\n---\n", manifests)))).ShouldSucceed();
        if (manifests[0].Contains("kind: Deployment", StringComparison.Ordinal))
            (await stage.KubectlAsync("wait", "--for=condition=Available", "deployments", "--all", "--timeout=120s")).ShouldSucceed();
    }

    private static async Task<string> GetAsync(Stage stage, string objects, string path) =>
        (await stage.KubectlAsync("get", objects, "-o", $"jsonpath={path}")).ShouldSucceed().Output.Trim();

    private static string Deployment(string name, int replicas = 1, string spec = "", string pod = "", string container = "") => $$"""
        apiVersion: apps/v1
        kind: Deployment
        metadata: { name: {{name}} }
        spec:
          replicas: {{replicas}}
          {{spec}}
          selector: { matchLabels: { app: {{name}} } }
          template:
            metadata: { labels: { app: {{name}} } }
            spec:
              containers: [{ name: app, image: registry.example/app:1{{container}} }]
              {{pod}}
        """;

    private static string Budget(string name, string demand) => $$"""
        apiVersion: policy/v1
        kind: PodDisruptionBudget
        metadata: { name: {{name}} }
        spec: { {{demand}}, selector: { matchLabels: { app: {{name}} } } }
        """;
}
