using System.Text.Json.Nodes;
using Masterplan.Rehearsals.Harness;
using static Masterplan.Scenarios.Runbooks.Runbook;

namespace Masterplan.Scenarios.Runbooks;

public sealed class OwnRunTests
{
    [Fact]
    [Trait("Length", "long")]
    public async Task Workflow_that_names_a_second_cluster_is_planned_and_run_on_both()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await PublishAsync(stage, Upgrade(""), Upgrade("prod"));
        (await stage.RunAsync(Run)).ShouldExitWith(2).Errors.ShouldContain("'prod', which does not exist");
        (await stage.RunAsync("bootstrap", "prod", "--spec", stage.Spec())).ShouldSucceed();

        var plan = (await stage.RunPlainAsync([.. Run, "--dry-run"])).ShouldSucceed();
        var ended = (await stage.RunAsync(Run)).ShouldSucceed();

        plan.Output.ShouldMatch("(?s)demo-worker-1.*\nThe same run, on cluster 'prod':.*prod-worker-1");
        ended.Errors.ShouldContain("also acts on cluster 'prod'");
        (await stage.RunPlainAsync("runs", "show", ended.Run)).Output.ShouldMatch("(?s)upgrade of 'demo', succeeded.*upgrade of 'prod', succeeded");

        await PublishAsync(stage, Upgrade("prod"));
        (await stage.RunAsync(Run)).ShouldExitWith(2).Errors.ShouldContain("Start the workflow for 'prod'");

        static JsonObject Upgrade(string cluster) =>
            Step("RunOperation", new { cluster, operation = "cluster-upgrade", inputs = """{"version": "v1.36.9"}""" });
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Queued_run_says_that_the_run_ahead_is_suspended_and_shows_no_running_step()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await PublishQueuedAsync(stage, Step("Always", null, Step("RunCommand", new { node = "worker-1", command = "false" })));
        (await stage.RunAsync(Run)).ShouldExitWith(3);
        var remote = await stage.ServeAsync(TestContext.Current.CancellationToken);

        using var second = remote.Start(Run);
        var queued = (await second.NextAsync(line => line["run"].Length > 0))!["run"];

        using var http = stage.Http(new(remote.Address));
        http.DefaultRequestHeaders.Authorization = new("Bearer", remote.Key);
        var page = await http.GetStringAsync($"/runs/{queued}");
        (page.Contains("That run is suspended"), page.Contains("running")).ShouldBe((true, false));
    }

    [Fact]
    public async Task Second_run_of_a_singleton_with_a_queue_says_what_it_waits_for()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await PublishQueuedAsync(stage, Step("Elsa.Delay", new { timeSpan = "00:01:00" }));

        using var first = stage.Start(Run);
        var active = (await first.NextAsync(line => line["run"].Length > 0))!["run"];
        using var second = stage.Start(Run);
        var queued = (await second.NextAsync(line => line["run"].Length > 0))!["run"];

        (await stage.RunPlainAsync("runs", "show", queued)).Output.ShouldMatch($"(?s), queued,.*number 1 in the queue behind run '{active}'");
        (await first.EndAsync()).ShouldSucceed();
        (await second.EndAsync()).ShouldSucceed().Errors.ShouldContain(active);
    }

    private static Task PublishQueuedAsync(Stage stage, JsonObject step)
    {
        var workflow = JsonNode.Parse(Chain((step, "")))!;
        workflow["options"]!["activationStrategyType"] = "Masterplan.QueuedSingletonStrategy";
        return ImportAsync(stage, $"{workflow}");
    }
}
