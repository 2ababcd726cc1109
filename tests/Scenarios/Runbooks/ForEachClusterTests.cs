using System.Text.Json.Nodes;
using Masterplan.Rehearsals.Harness;
using static Masterplan.Scenarios.Runbooks.Runbook;

namespace Masterplan.Scenarios.Runbooks;

public sealed class ForEachClusterTests
{
    private const string Note = "{apiVersion: v1, kind: ConfigMap, metadata: {name: 'of-${variable:CurrentCluster}'}}";

    [Fact]
    public async Task Each_cluster_gets_its_plan_and_its_change_also_after_a_retry()
    {
        await using var stage = await TwoClustersAsync();
        var job = Step("RunJob", new { image = "busybox" });
        var single = Step("ForEachCluster", new { names = "other" });
        single["body"] = job;
        await PublishAsync(stage, Step("ForEachCluster", null, Step("ApplyObjects", new { manifest = Note })), single);
        var results = stage.Write($"results: [{{step: {job["id"]}, cluster: other, times: 1, exitCode: 3}}]");

        var plan = (await stage.RunPlainAsync([.. Run, "--dry-run"])).ShouldSucceed();
        var ended = (await stage.RunAsync([.. Run, "--results", results])).ShouldExitWith(3);
        (await stage.RunAsync("runs", "retry", ended.Run)).ShouldSucceed();

        plan.Output.ShouldMatch("(?s)'demo'.*of-demo.*'other'.*of-other");
        ended.Errors.ShouldContain("also acts on cluster 'other'");
        await PublishAsync(stage, Step("ForEachCluster", null, Step("GetObjects", new { kind = "configmaps" }).Named("Maps"), Say("${output:Maps.Names}")));
        var shown = await ShowAsync(stage, (await stage.RunAsync(Run)).ShouldSucceed());
        shown.ShouldMatch("(?s)demo: [^\n]*of-demo.*other: [^\n]*of-other");
        shown.ShouldNotMatch("demo: [^\n]*of-other");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_failed_cluster_is_a_result_and_releases_its_node_before_the_next_cluster()
    {
        await using var stage = await TwoClustersAsync();
        var command = Command("true");
        var loop = Step("ForEachCluster", new { continuePastFailures = true }, Step("ForEachNode", new { drain = true }, command));
        await PublishAsync(
            stage,
            loop,
            Step("GetObjects", new { kind = "nodes", field = "spec.unschedulable=true" }).Named("Cordoned"),
            Step("Elsa.WriteLine", new { text = $"${{output:Cordoned.Count}} cordoned, ${{output:{loop["id"]}.Results}}" }));
        var results = stage.Write($"results: [{{step: {command["id"]}, cluster: demo, exitCode: 3}}]");

        var shown = await ShowAsync(stage, (await stage.RunAsync([.. Run, "--results", results])).ShouldSucceed());

        shown.ShouldMatch("""0 cordoned, .*"demo","succeeded":false.*exit code 3.*"other","succeeded":true""");
        shown.ShouldContain("1 of 2 clusters failed, and the run continued: demo.");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task The_port_Failed_follows_the_last_cluster_and_names_each_failure()
    {
        await using var stage = await TwoClustersAsync();
        var job = Step("RunJob", new { image = "busybox" });
        var loop = Step("ForEachCluster", new { continuePastFailures = true }, job, Say("done"));
        var fail = Step("FailRun", new { message = $"${{output:{loop["id"]}.Error}}" });
        await ImportAsync(stage, Chain((loop, "Failed"), (fail, "")));
        var results = stage.Write($"results: [{{step: {job["id"]}, cluster: demo, exitCode: 3}}]");

        var shown = await ShowAsync(stage, await stage.RunAsync([.. Run, "--results", results]));

        shown.ShouldMatch("(?s)of 'demo', 'other', failed.*other: done.*1 of 2 clusters failed\\.\\s+demo: The step .*exit code 3");
        shown.ShouldNotContain("Check the inputs");
        (await stage.RunAsync(Run)).ShouldSucceed();
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task An_unknown_name_stops_the_run_before_the_first_cluster()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await PublishAsync(stage, Step("ForEachCluster", new { names = "demo, prod" }, Step("ApplyObjects", new { manifest = Note })));

        var ended = (await stage.RunAsync(Run)).ShouldExitWith(3);

        ended.Incidents.ShouldHaveSingleItem().ShouldContain("There is no cluster 'prod'");
        (await stage.ChangesAsync(ended.Run)).ShouldBeEmpty();
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Each_line_of_a_scheduled_run_names_the_cluster_of_its_step()
    {
        await using var stage = await TwoClustersAsync();
        var cron = Step("Elsa.Cron", new { cronExpression = "0 0 1 1 *" });
        cron["customProperties"] = new JsonObject { ["canStartWorkflow"] = true };
        var loop = Step("ForEachCluster", null, Step("ListNodes").Named("List"), Say("${output:List.Details}").Named("Say"));
        var late = Step("WaitForCondition", new { cluster = "other", kind = "nodes", condition = "Never", deadline = "00:00:20" }).Named("Late");
        var workflow = JsonNode.Parse(Chain((cron, "Done"), (loop, "Done"), (Step("Elsa.WriteLine").Named("Between"), "Done"), (late, "")))!;
        workflow["name"] = "Monday report";
        await ImportAsync(stage, $"{workflow}");

        var ended = (await stage.RunAsync("schedules", "run", "mine", "--yes")).ShouldExitWith(3);

        string[] lines = ["demo  List", "demo  Say", "other  List", "other  Say", "Monday report  Between", "other  Late"];
        var live = ended.Lines.Where(line => line["status"] is not (null or "")).Select(line => $"{line["node"]}  {line["step"]}");
        live.Intersect(lines).ShouldBe(lines, ended.Output);
        var shown = await ShowAsync(stage, ended);
        shown.ShouldMatch($"(?s)Monday report of 'demo', 'other', suspended.*{string.Join(".*", lines)}");
        shown.ShouldMatch("""other: \[\{"name":"other-worker-1","role":"worker","pool":"\w+","version":"v1[.\d]+","certificatesExpireAt":"20[^"]+Z","certificateDaysLeft":\d{2,}""");
    }

    private static JsonObject Say(string text) => Step("Elsa.WriteLine", new { text = "${variable:CurrentCluster}: " + text });

    private static async Task<string> ShowAsync(Stage stage, Ended ended) => (await stage.RunPlainAsync("runs", "show", ended.Run)).Output;

    private static async Task<Stage> TwoClustersAsync()
    {
        var stage = new Stage();
        await stage.BootstrapAsync();
        (await stage.RunAsync("bootstrap", "other", "--spec", stage.Spec())).ShouldSucceed();
        return stage;
    }
}
