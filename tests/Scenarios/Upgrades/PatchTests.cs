using System.Text.Json.Nodes;
using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.WorstDay;

namespace Masterplan.Scenarios.Upgrades;

public sealed class PatchTests
{
    private const string NoAddOns = "addOns: { coreDns: false, metricsServer: false, ingress: none, volumes: false, networkPolicies: false }";
    private const string Old = "v1.36.8";

    /// <summary>The highest patch version that a rehearsal publishes.</summary>
    private const string New = "v1.36.20";

    private const string Automatic = """
        kubernetes: { autoUpgrade: patch, autoUpgradeAfterDays: 0 }
        maintenance: { masters: { minutes: 1440 } }
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    [Trait("Needs", "system")]
    public async Task A_patch_that_breaks_a_check_is_rolled_back_and_not_tried_again()
    {
        await using var stage = new Stage();
        var shop = stage.Listen(async context => context.Response.StatusCode =
            context.Request.Headers.Authorization == "Bearer hunter2" && await VersionAsync(stage) != New ? 200 : 500);
        (await stage.PipeAsync("hunter2", "secrets", "set", "demo", "token")).ShouldSucceed();
        await BootstrapAsync(stage, $$"""
            {{Automatic}}
            health:
              toleranceSeconds: 30
              watchMinutes: 600
              http: [{ name: shop, url: '{{shop}}', authorization: 'Bearer ${secret:token}' }]
              jobs: [{ name: smoke, image: busybox, command: ['true'], timeoutSeconds: 3600 }]
            """);
        using var drill = new RepairDrill(stage);
        await drill.ListenAsync();

        (await stage.RunAsync("schedules", "run", "patch-check")).ShouldSucceed();

        (await drill.ExpectAsync("event", $"The patch of cluster 'demo' to {New} has failed")).ShouldContain("Check 'shop' failed: the answer has status 500.");
        (await drill.ExpectAsync("event", $"Cluster 'demo' was rolled back to {Old}")).ShouldContain("is not tried again");
        (await stage.RunAsync("schedules", "run", "patch-check")).ShouldSucceed();
        (await UpgradesAsync(stage)).ShouldBe(1);
        var status = (await stage.RunAsync("status", "demo")).ShouldSucceed().Summary.Json;
        $"{status.GetProperty("patches").GetProperty("rejected")}".ShouldBe(New);
        status.GetProperty("nodes").EnumerateArray().Select(node => $"{node.GetProperty("kubernetes")}").ShouldBe([Old, Old]);
        (await stage.KubectlAsync("get", "jobs", "-o", "name")).ShouldSucceed().Output.ShouldBeEmpty();
    }

    [Fact]
    public async Task An_unhealthy_cluster_is_left_alone()
    {
        await using var stage = new Stage();
        await BootstrapAsync(stage, $"{Automatic}\nhealth: {{ toleranceSeconds: 0, jobs: [{{ name: smoke, image: busybox, command: ['false'], timeoutSeconds: 3600 }}] }}");
        using var drill = new RepairDrill(stage);
        await drill.ListenAsync();

        (await stage.RunAsync("health", "demo")).ShouldExitWith(15).Output.ShouldContain("exit code 1");
        (await stage.RunAsync("schedules", "run", "patch-check")).ShouldSucceed();

        (await drill.ExpectAsync("problem", $"The patch of cluster 'demo' to {New} is postponed")).ShouldContain("Check 'smoke' failed");
        (await stage.RunAsync("patch", "demo")).ShouldExitWith(15);
        (await stage.RunAsync("patch", "demo", "--to", "v1.37.1")).ShouldExitWith(2);
        (await VersionAsync(stage)).ShouldBe(Old);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_patch_after_which_a_workload_stays_unavailable_is_rolled_back()
    {
        await using var stage = new Stage();
        await BootstrapAsync(stage, "");
        (await stage.KubectlAsync("apply", "-f", stage.Write("""
            apiVersion: apps/v1
            kind: StatefulSet
            metadata: { name: stuck }
            spec:
              selector: { matchLabels: { app: stuck } }
              template:
                metadata: { labels: { app: stuck } }
                spec: { containers: [{ name: stuck, image: busybox }] }
            """))).ShouldSucceed();
        (await stage.KubectlAsync("rollout", "status", "statefulset", "stuck", "--timeout=120s")).ShouldSucceed();
        (await stage.KubectlAsync("patch", "pod", "stuck-0", "--type=merge", "-p", """{"metadata": {"finalizers": ["example.org/never"]}}""")).ShouldSucceed();

        var ended = (await stage.RunAsync("patch", "demo", "--to", "v1.36.9")).ShouldExitWith(15);

        $"{ended.Summary}".ShouldContain($"was rolled back to {Old}");
        var status = (await stage.RunAsync("status", "demo")).ShouldSucceed().Summary.Json;
        $"{status.GetProperty("patches").GetProperty("problem")}".ShouldContain("StatefulSet 'default/stuck' has 0 of 1 pods available");
        status.GetProperty("nodes").EnumerateArray().Select(node => $"{node.GetProperty("kubernetes")} {node.GetProperty("state")}").ShouldAllBe(node => node == $"{Old} Ready");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_healthy_patch_continues_after_kills_and_blocks_nothing_while_it_watches()
    {
        await using var stage = new Stage();
        await BootstrapAsync(stage, "health: { watchMinutes: 30, toleranceSeconds: 600, jobs: [{ name: smoke, image: busybox, timeoutSeconds: 3600 }] }");
        var remote = await stage.ServeAsync(Token);

        using var running = remote.Start("patch", "demo", "--to", "v1.36.9");
        foreach (var step in new[] { "Before", "Rehearse", "Upgrade", "Watch" })
        {
            await running.NextAsync(line => line.Event == "Started" && line["activity"] == step);
            await remote.RestartAsync(Token);
        }

        (await remote.RunAsync("worker-add", "demo", "--workers", "2")).ShouldSucceed();
        (await running.EndAsync()).ShouldSucceed();
        (await UpgradesAsync(stage)).ShouldBe(1);
        await remote.StopAsync();
        (await VersionAsync(stage)).ShouldBe("v1.36.9");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task The_example_upgrades_production_only_after_an_approval()
    {
        await using var stage = new Stage();
        await BootstrapAsync(stage, "");
        (await stage.RunAsync("bootstrap", "staging", "--spec", stage.Spec())).ShouldSucceed();
        var remote = await stage.ServeAsync(Token);
        remote.Host.Use(remote.Key!);
        using var order = new StringContent("""{"staging": "staging", "production": "demo", "version": "v1.36.9", "watch": "2m"}""", null, "application/json");
        using var started = await remote.Host.Http.PostAsync("workflows/staged-upgrade", order, Token);
        var run = $"{JsonNode.Parse(await started.Content.ReadAsStringAsync(Token))!["workflowInstanceId"]}";

        var approval = await UntilAsync(remote, line => line["subject"] == "Upgrade demo to v1.36.9", "approvals");
        (await VersionAsync(stage)).ShouldBe(Old);
        await remote.RestartAsync(Token);
        (await remote.RunAsync("approvals", "approve", approval["id"])).ShouldSucceed();

        await UntilAsync(remote, line => line["id"] == run && line["status"] == "succeeded", "runs");
        await remote.StopAsync();
        (await VersionAsync(stage)).ShouldBe("v1.36.9");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_follower_gets_only_the_patch_that_its_leader_has_kept()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var following = stage.Spec(1, 1, $"{NoAddOns}\n{Automatic.Replace("Days: 0", "Days: 2, autoUpgradeFollows: staging")}");
        foreach (var command in (string[])["apply", "bootstrap", "plan"])
            (await stage.RunAsync(command, "demo", "--spec", following)).ShouldExitWith(2).ToString().ShouldContain("no cluster");

        var small = $"masters: {{count: 1}}\nworkers: {{count: 1}}\n{NoAddOns}";
        await stage.SucceedAsync($"bootstrap staging --spec {stage.Write(small)}");
        await stage.SucceedAsync($"apply demo --yes --spec {following}");
        var circle = stage.Write($"{small}\nkubernetes: {{autoUpgradeFollows: demo}}");
        (await stage.RunAsync("apply", "staging", "--spec", circle)).ShouldExitWith(2).ToString().ShouldContain("demo follows staging");
        using var drill = new RepairDrill(stage);
        await drill.ListenAsync();

        await stage.SucceedAsync("upgrade staging --to v1.36.9");
        await CheckAsync(daysLater: 0, Old);
        await stage.SucceedAsync("rollback staging");
        await CheckAsync(daysLater: 3, Old);
        await drill.CheckAsync();
        (await drill.ExpectAsync("problem", "The patches of cluster 'demo' wait for its leader")).ShouldContain("has rejected v1.36.9");

        await stage.SucceedAsync("upgrade staging --to v1.36.10");
        await CheckAsync(daysLater: 0, Old);
        await CheckAsync(daysLater: 2, "v1.36.10");
        await drill.ExpectAsync("resolved", "The patches of cluster 'demo' wait for its leader");

        await stage.SucceedAsync("teardown staging --yes");
        await CheckAsync(daysLater: 0, "v1.36.10");
        (await stage.RunPlainAsync("status", "demo")).Output.ShouldContain("The leader 'staging' does not exist");
        await stage.SucceedAsync($"apply demo --yes --spec {following}");

        async Task CheckAsync(int daysLater, string version)
        {
            stage.Pass(TimeSpan.FromDays(daysLater));
            await stage.SucceedAsync("schedules run patch-check");
            (await VersionAsync(stage)).ShouldBe(version);
        }
    }

    private static async Task BootstrapAsync(Stage stage, string more) =>
        await stage.BootstrapAsync(stage.Spec(1, 1, $"{NoAddOns}\n{more}"));

    private static async Task<string> VersionAsync(Stage stage)
    {
        await using var records = stage.Records;
        return (await records.Clusters.FindAsync("demo"))!.Version;
    }

    private static async Task<long> UpgradesAsync(Stage stage)
    {
        await using var records = stage.Records;
        return (await records.Instances.ListAsync(new() { DefinitionId = "cluster-upgrade" }, Token)).TotalCount;
    }

    private static async Task<Line> UntilAsync(Remote remote, Func<Line, bool> holds, string command)
    {
        Line? found = null;
        await remote.Stage.UntilAsync(async () => (found = (await remote.RunAsync(command)).ShouldSucceed().Lines.FirstOrDefault(holds)) is not null);
        return found!;
    }
}
