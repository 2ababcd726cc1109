using System.Net;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Masterplan.Rehearsals.Harness;
using static Masterplan.Scenarios.Runbooks.Runbook;

namespace Masterplan.Scenarios.Runbooks;

[Trait("Length", "long")]
public sealed class WaitingCallerTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task One_request_fails_while_an_upgrade_is_suspended_and_one_retry_waits_for_its_success()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await stage.KubectlAsync("create", "deployment", "shop", "--image", "web:1");
        var remote = await stage.ServeAsync(Token);
        using var http = Pipeline(remote);
        var upgrade = http.PostAsJsonAsync("workflows/cluster-upgrade", new { cluster = "demo", version = "v1.37.1" }, Token);
        await stage.UntilAsync(async () => (await stage.KubectlAsync("get", "nodes")).Output.Contains("SchedulingDisabled"));
        (await stage.KubectlAsync("create", "pdb", "strict", "--selector", "app=shop", "--min-available", "2")).ShouldSucceed();

        var suspended = await ReadAsync(await upgrade, HttpStatusCode.InternalServerError);

        $"{suspended["result"]!["status"]}".ShouldBe("suspended");
        $"{suspended["result"]!["problem"]}".ShouldContain("strict");
        (await stage.KubectlAsync("delete", "pdb", "strict")).ShouldSucceed();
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
