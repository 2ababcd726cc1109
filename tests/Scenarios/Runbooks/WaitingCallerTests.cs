using System.Net;
using System.Text.Json.Nodes;
using Masterplan.Rehearsals.Harness;
using static Masterplan.Scenarios.Runbooks.Runbook;

namespace Masterplan.Scenarios.Runbooks;

[Trait("Length", "long")]
public sealed class WaitingCallerTests
{
    private static readonly object Upgrade = new { cluster = "demo", version = "v1.37.1" };

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task One_request_fails_while_an_upgrade_is_suspended_and_one_retry_waits_for_its_success()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        using var http = Pipeline(await stage.ServeAsync(Token));
        using var start = new HttpRequestMessage(HttpMethod.Post, "workflows/cluster-upgrade") { Content = JsonContent.Create(Upgrade) };
        http.DefaultRequestHeaders.Add("Idempotency-Key", "build-17");
        start.Headers.Add("Prefer", "wait=5");
        await ReadAsync(await http.SendAsync(start, Token), HttpStatusCode.Accepted);
        var ssh = $"/rehearsal/nodes/{(await stage.MachineAsync("demo-worker-1")).Address}/";
        stage.Network.UnreachablePaths.Add(ssh);

        var repeated = await http.PostAsJsonAsync("workflows/cluster-upgrade", Upgrade, Token);

        var suspended = await ReadAsync(repeated, HttpStatusCode.InternalServerError);
        $"{suspended["result"]!["status"]}".ShouldBe("suspended");
        $"{suspended["result"]!["problem"]}".ShouldContain("demo-worker-1");
        stage.Network.UnreachablePaths.Remove(ssh);
        var retried = await ReadAsync(await http.PostAsync($"api/runs/{suspended["run"]}/retry", null, Token), HttpStatusCode.OK);
        $"{retried["result"]!["status"]}".ShouldBe("succeeded");
    }

    [Theory]
    [InlineData("webhook")]
    [InlineData("command")]
    public async Task No_start_passes_a_step_that_names_an_unknown_cluster(string way)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var endpoint = Step("Elsa.HttpEndpoint", new { path = "mine", authorize = true, supportedMethods = Words("POST") });
        endpoint["customProperties"] = new JsonObject { ["canStartWorkflow"] = true };
        await ImportAsync(stage, Chain((endpoint, "Done"), (Step("BackupEtcd"), "Done"), (Step("BackupEtcd", new { cluster = "gone" }), "")));
        using var http = Pipeline(await stage.ServeAsync(Token));

        var path = way == "webhook" ? "workflows/mine?cluster=demo" : "api/clusters/demo/runs";
        var refusal = await ReadAsync(await http.PostAsJsonAsync(path, new { workflow = "mine" }, Token), HttpStatusCode.BadRequest);

        $"{refusal}".ShouldContain("which does not exist");
    }

    private static HttpClient Pipeline(Remote remote)
    {
        var http = remote.Stage.Http(new(remote.Address));
        http.Timeout = Timeout.InfiniteTimeSpan;
        http.DefaultRequestHeaders.Authorization = new("ApiKey", remote.Key);
        http.DefaultRequestHeaders.Add("Prefer", "wait=20000");
        return http;
    }

    private static async Task<JsonNode> ReadAsync(HttpResponseMessage answer, HttpStatusCode expected)
    {
        var text = await answer.Content.ReadAsStringAsync(Token);
        answer.StatusCode.ShouldBe(expected, text);
        return JsonNode.Parse(text)!;
    }
}
