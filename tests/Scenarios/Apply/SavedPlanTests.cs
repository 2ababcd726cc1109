using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Meetings;
using Masterplan.Scenarios.Plan;
using Masterplan.Scenarios.WorstDay;
using static Masterplan.Scenarios.FirstCluster.ApplyTests;

namespace Masterplan.Scenarios.Apply;

public sealed class SavedPlanTests
{
    internal const string Password = """
        manifests:
        - name: login
          content: "{apiVersion: v1, kind: ConfigMap, metadata: {name: login}, data: {password: hunter2}}"
        """;

    private const string BarePod = """
        apiVersion: v1
        kind: Pod
        metadata: { name: bare }
        spec: { nodeName: demo-worker-1, containers: [{ name: app, image: app }] }
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    [Trait("Needs", "system")]
    public async Task A_saved_plan_has_no_secret_and_allows_only_what_it_shows()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var plan = await SaveAsync(stage, stage.Spec(1, 0, Bare + Password));
        var older = await SaveAsync(stage, stage.Spec());
        var text = await File.ReadAllTextAsync(plan, Token);
        text.ShouldContain("demo-worker-1");
        text.ShouldNotContain("hunter2");
        await stage.ServeAsync(Token);
        await stage.KubectlSucceedsAsync($"apply -f {stage.Write(BarePod)}");
        var before = (await stage.MutationsAsync()).Count;

        (await stage.RefuseAsync($"apply demo --yes --plan {plan}")).ShouldMatch("(?s)outdated.*default/bare");
        (await stage.RefuseAsync($"apply prod --plan {plan}")).ShouldContain("made for cluster 'demo'");
        (await stage.RefuseAsync($"apply demo --plan {plan} --spec {stage.Spec()}")).ShouldContain("another spec");
        foreach (var damaged in new[] { "", text[..^50], text.Replace("worker-1", "worker-9") })
            (await stage.RefuseAsync($"apply demo --spec {stage.Spec()} --plan {stage.Write(damaged)}")).ShouldContain("damaged");
        (await stage.MutationsAsync()).Count.ShouldBe(before);

        await stage.KubectlSucceedsAsync("delete pod bare --force");
        await stage.SucceedAsync($"apply demo --plan {plan}");
        await stage.KubectlSucceedsAsync("get configmap login");
        (await stage.SucceedAsync($"apply demo --plan {plan}")).Summary["changes"].ShouldBe("0");
        (await stage.RefuseAsync($"apply demo --plan {older}")).ShouldContain("workers.count: 0 -> 1");
    }

    [Fact]
    [Trait("Needs", "system")]
    public async Task A_loss_that_appears_during_the_run_stops_it_before_the_removal()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var plan = await SaveAsync(stage, stage.Spec(1, 0, Bare + "workerPools: [{name: new, count: 1}]"));
        using var apply = stage.Start("apply", "demo", "--plan", plan);
        (await apply.NextAsync(line => line["node"] == "demo-new-1")).ShouldNotBeNull();

        await stage.KubectlSucceedsAsync($"apply -f {stage.Write(BarePod)}");

        var ended = await apply.EndAsync();
        ended.Summary["status"].ShouldBe("suspended");
        ended.Incidents.ShouldHaveSingleItem().ShouldContain("default/bare");
        await stage.KubectlSucceedsAsync("get pod bare");
        (await stage.StatusAsync())["apply"].ShouldContain("Remove demo-worker-1");

        await stage.KubectlSucceedsAsync("delete pod bare --force");
        await stage.SucceedAsync($"apply demo --plan {plan}");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Consent_covers_a_replica_that_an_earlier_operation_has_moved()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(workers: 2);
        await stage.DeployAsync("web", 2, "volumes: [{name: tmp, emptyDir: {}}]", budget: "maxUnavailable: 2");
        var plan = await SaveAsync(stage, stage.Spec(1, 1, Bare + "kubernetes: {version: v1.36.9}"));
        (await File.ReadAllTextAsync(plan, Token)).ShouldContain("emptyDir");

        await stage.SucceedAsync($"apply demo --plan {plan}");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Neither_a_new_job_nor_the_replicas_of_the_file_outdate_its_plan()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var web = Pods.Deployment("web", "volumes: [{name: tmp, emptyDir: {}}]", replicas: 4);
        var more = $"workerPools: [{{name: new, count: 1}}]\nmanifests: [{Applications.Manifest("web", "", web)}]";
        var plan = await SaveAsync(stage, stage.Spec(1, 0, Bare + more));
        await Pods.StartAsync(stage, Pods.Job("report", "backoffLimit: 6", ""));

        var run = (await stage.SucceedAsync($"apply demo --plan {plan}")).Run;

        (await stage.ChangesAsync(run)).ShouldContain(change => change.Contains("Evicting pod 'default/web-"));
    }

    private static async Task<string> SaveAsync(Stage stage, string spec)
    {
        var plan = stage.Write("");
        await stage.SucceedAsync($"apply demo --spec {spec} --dry-run --out {plan}");
        return plan;
    }
}
