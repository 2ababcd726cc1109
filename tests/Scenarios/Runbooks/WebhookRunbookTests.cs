using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Meetings;
using Masterplan.Tests.Support;

namespace Masterplan.Scenarios.Runbooks;

[Trait("Length", "long")]
public sealed class WebhookRunbookTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("approve", true)]
    [InlineData("reject", false)]
    public async Task An_alert_drains_its_worker_and_a_person_decides_on_the_replacement(string decision, bool isReplaced)
    {
        const string Alert = """{"status": "firing", "commonLabels": {"cluster": "demo", "node": "demo-worker-1"}}""";
        await using var stage = new Stage();
        await stage.BootstrapAsync(workers: 2);
        var before = (await stage.MachineAsync("demo-worker-1")).Id;

        var run = await CallAsync(stage, "alert-drain", Alert, "Authorization", key => $"Bearer {key}");

        await stage.UntilAsync(async () => (await stage.RunAsync("approvals")).Lines.Count > 0);
        (await stage.RunPlainAsync("status", "demo")).Output.ShouldContain("cordoned");
        (await stage.RunAsync("approvals", decision, (await stage.RunAsync("approvals")).Summary["id"])).ShouldSucceed();
        await ShouldSucceedAsync(stage, run);
        ((await stage.MachineAsync("demo-worker-1")).Id != before).ShouldBe(isReplaced);
        (await stage.RunPlainAsync("status", "demo")).Output.ShouldNotContain("cordoned");
    }

    [Fact]
    public async Task A_signed_push_checks_health_and_runs_a_job()
    {
        const string Push = """{"ref": "refs/heads/main", "after": "4711"}""";
        await using var stage = new Stage();
        await stage.BootstrapAsync();

        var run = await CallAsync(stage, "github-push", Push, "X-Hub-Signature-256", key =>
            "sha256=" + Convert.ToHexStringLower(HMACSHA256.HashData(Encoding.UTF8.GetBytes(key), Encoding.UTF8.GetBytes(Push))));

        await ShouldSucceedAsync(stage, run);
        (await stage.ChangesAsync(run)).ShouldHaveSingleItem().ShouldContain("Running a Job");
    }

    [Fact]
    public async Task An_open_endpoint_runs_no_command_through_a_child()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await Runbook.PublishAsync(stage, Runbook.Step("RunCommand", new { cluster = "demo", node = "worker-1", command = "true" }));
        var endpoint = Runbook.Step("Elsa.HttpEndpoint", new { path = "open", authorize = false });
        endpoint["customProperties"] = new JsonObject { ["canStartWorkflow"] = true };
        var call = Runbook.Step("Elsa.ExecuteWorkflow", new { workflowDefinitionId = "='mine'", waitForCompletion = true });
        await Runbook.ImportAsync(stage, $$"""
            {"definitionId": "open", "root": {"id": "All", "type": "Elsa.Sequence", "activities": [{{endpoint}}, {{call}}]} }
            """);
        var commands = await Runbook.WatchCommandsAsync(stage);
        var remote = await stage.ServeAsync(Token);

        using var http = stage.Http(new(remote.Address));
        using var response = await http.GetAsync("/workflows/open", Token);

        var run = (await stage.RunAsync("runs", "--search", "open")).Summary["id"];
        await stage.UntilAsync(async () => await stage.StatusOfAsync(run) != "under way");
        commands.ShouldBeEmpty();
        (await stage.RunPlainAsync("runs", "show", run)).Output.ShouldContain("Anybody could have started it");
    }

    private static async Task ShouldSucceedAsync(Stage stage, string run)
    {
        await stage.UntilAsync(async () => await stage.StatusOfAsync(run) is "succeeded" or "suspended" or "failed");
        (await stage.StatusOfAsync(run)).ShouldBe("succeeded", (await stage.RunPlainAsync("runs", "show", run)).Output);
    }

    private static async Task<string> CallAsync(Stage stage, string runbook, string body, string header, Func<string, string> prove)
    {
        await Runbook.ImportAsync(stage, await File.ReadAllTextAsync(Repository.PathOf($"runbooks/{runbook}.json"), Token));
        var added = (await stage.RunAsync("keys", "add", "sender", "--workflow", runbook)).ShouldSucceed();
        var remote = await stage.ServeAsync(Token);

        using var http = stage.Http(new(remote.Address));
        http.DefaultRequestHeaders.Add(header, prove(added.Lines.Last(line => line.Text.Length > 20).Text.Trim()));
        using var content = new StringContent(body, Encoding.UTF8, "application/json");
        using var response = await http.PostAsync($"/workflows/{runbook}?cluster=demo", content, Token);
        var answer = new Line(await response.Content.ReadAsStringAsync(Token));
        response.IsSuccessStatusCode.ShouldBeTrue(answer.Text);
        return answer["run"];
    }
}
