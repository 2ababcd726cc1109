using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Host.Tests.Web;
using Masterplan.Operations.Access;
using Masterplan.Runtime.Json;
using Masterplan.Runtime.Runs;
using Microsoft.Extensions.DependencyInjection;
using static Masterplan.Host.Tests.Server.Api.EndpointFlow;

namespace Masterplan.Host.Tests.Server.Api;

public sealed class WebhookTests(KnownCluster fixture) : IClassFixture<KnownCluster>
{
    private const string Alert = """
        {"version": "4", "groupKey": "{}:{}", "status": "firing",
         "commonLabels": {"cluster": "demo", "node": "demo-worker-1"},
         "alerts": [{"status": "firing", "labels": {"node": "demo-worker-1"},
                     "annotations": {"used": "91%"}, "startsAt": "2026-01-05T12:00:00Z"}]}
        """;

    private readonly TestServer _server = fixture.Server;
    private readonly string _id = $"hook-{Guid.NewGuid():N}";
    private string _key = "";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private IWorkflowInstances Runs => _server.Services.GetRequiredService<IWorkflowInstances>();

    private (string, string) Bearer => ("Authorization", $"Bearer {_key}");

    [Theory]
    [InlineData("", """{"cluster": "demo", "count": 3}""")]
    [InlineData("?cluster=demo&COUNT=3", """{"cluster": "other"}""")]
    [InlineData("", "cluster=demo&count=3")]
    public async Task A_request_fills_the_inputs_and_gets_a_link_to_its_run(string query, string body)
    {
        await PublishAsync();
        var answer = await CallAsync(query, body, Bearer);

        answer.Text.ShouldContain($"/runs/{answer.Run}");
        var stored = await InputAsync(answer);
        ((string?)stored["Cluster"], (int?)stored["Count"]).ShouldBe(("demo", 3));
    }

    [Theory]
    [InlineData("{}", "Cluster")]
    [InlineData("[1]", "Cluster")]
    [InlineData("""{"cluster": ""}""", "Cluster")]
    [InlineData("""{"cluster": "demo", "cluster": "demo"}""", "Cluster")]
    [InlineData("""{"cluster": "gone", "count": "x", "nod": "a", "run": "1"}""", "nod run Count Cluster")]
    public async Task Bad_inputs_get_every_fault_and_start_nothing(string body, string paths)
    {
        await PublishAsync();
        var answer = await CallAsync("", body, Bearer);

        answer.Status.ShouldBe(HttpStatusCode.BadRequest);
        JsonNode.Parse(answer.Text)!["errors"]!.AsObject().Select(one => one.Key).ShouldBe(paths.Split(' '));
        (await CountAsync()).ShouldBe(0);
    }

    [Fact]
    public async Task An_open_endpoint_stores_neither_inputs_nor_credentials()
    {
        await PublishAsync(("authorize", Literal(false)));
        var answer = await CallAsync("?cluster=demo&token=hidden&page=kept", "{}",
            ("X-Gitlab-Token", "hidden"), ("X-Api-Key", "hidden"), ("X-Hub-Signature", "hidden"),
            ("X-Original-URI", "/workflows/hook?token=hidden"));

        var stored = await InputAsync(answer);
        stored["Cluster"].ShouldBeNull();
        stored.ToJsonString().ShouldNotContain("hidden");
        stored.ToJsonString().ShouldContain("kept");
    }

    [Fact]
    public async Task A_schedule_that_gives_no_cluster_is_not_published()
    {
        var answer = await PublishAsync(("type", "Elsa.Cron"), ("cronExpression", Literal("0 3 * * *")));
        answer.ShouldContain("The trigger 'in' gives no cluster");
    }

    [Theory]
    [InlineData("Node", true, "is not a name and a value")]
    [InlineData("Nod=a", true, "the workflow lacks: Nod")]
    [InlineData("Node=a", false, "An open endpoint takes no inputs")]
    public async Task Bad_input_fields_are_not_published(string entry, bool authorize, string cause)
    {
        var answer = await PublishAsync(("inputFields", List(entry)), ("authorize", Literal(authorize)));
        answer.ShouldContain(cause);
        (await CallAsync("", "{}", Bearer)).Status.ShouldBe(HttpStatusCode.NotFound);
    }

    [Fact]
    public async Task Each_occurrence_of_an_alert_starts_one_run()
    {
        var fields = List("Cluster=commonLabels.cluster", "Node=alerts[0].labels.node");
        await PublishAsync(("inputFields", fields), ("onlyIf", List("status=firing")));
        var first = await CallAsync("", Alert, Bearer);
        ((string?)(await InputAsync(first))["Node"]).ShouldBe("demo-worker-1");

        (await CallAsync("", Alert.Replace("91%", "93%"), Bearer)).Run.ShouldBe(first.Run);
        (await CallAsync("", Alert.Replace("firing", "resolved"), Bearer)).Text.ShouldContain("ignored");
        (await CallAsync("", Alert.Replace("node", "pod"), Bearer)).Text.ShouldContain("Node: It is missing");
        (await CallAsync("", Alert.Replace("T12", "T15"), Bearer)).Run.ShouldNotBe(first.Run);
        (await CountAsync()).ShouldBe(2);
    }

    [Theory]
    [InlineData("""{"ref": "main", "after": "abc"}""")]
    [InlineData("payload=%7B%22after%22%3A%22abc%22%7D")]
    public async Task A_signed_push_starts_one_run(string body)
    {
        const string Query = "?cluster=demo";
        await PublishAsync(("inputFields", List("Node=after")));
        var hash = HMACSHA256.HashData(Encoding.UTF8.GetBytes(_key), Encoding.UTF8.GetBytes(body));
        var signature = ("X-Hub-Signature-256", $"sha256={Convert.ToHexStringLower(hash)}");

        (await CallAsync(Query, body, signature, ("X-GitHub-Event", "ping"))).Text.ShouldContain("ignored");
        (await CallAsync(Query, body + " ", signature)).Status.ShouldBe(HttpStatusCode.Unauthorized);
        var first = await CallAsync(Query, body, signature);
        ((string?)(await InputAsync(first))["Node"]).ShouldBe("abc");
        (await CallAsync(Query, body, signature, ("Idempotency-Key", "new"))).Run.ShouldBe(first.Run);

        await _server.Accounts.RemoveKeyAsync(_id);
        (await CallAsync(Query, body, signature)).Status.ShouldBe(HttpStatusCode.Unauthorized);
    }

    [Fact]
    public async Task Each_event_of_GitLab_starts_one_run()
    {
        await PublishAsync();
        foreach (var (token, id) in new[] { (_key, "1"), (_key, "1"), (_key, "2"), ("wrong", "3") })
            await CallAsync("?cluster=demo", "{}", ("X-Gitlab-Token", token), ("X-Gitlab-Event-UUID", id));
        (await CountAsync()).ShouldBe(2);
    }

    [Theory]
    [InlineData(Alert, "Accept", HttpStatusCode.OK)]
    [InlineData("{}", "X-Gitlab-Event-UUID", HttpStatusCode.OK)]
    [InlineData("{}", "X-GitHub-Delivery", HttpStatusCode.OK)]
    [InlineData("{}", "Idempotency-Key", HttpStatusCode.InternalServerError)]
    public async Task Known_senders_get_no_server_error_for_a_failed_run(string body, string header, HttpStatusCode status)
    {
        var (start, wait) = (Endpoint("in", _id, starts: true, ("authorize", Literal(true))), Endpoint("on", $"{_id}/on"));
        await PublishFailingAsync(_id, start);
        var headers = new[] { ("Authorization", $"Bearer {await _server.TokenAsync(AccessRole.Admin)}"), (header, "a/b") };

        var first = await CallAsync("", body, headers);
        var repeated = await CallAsync("", body, headers);
        await PublishFailingAsync($"{_id}-waits", Endpoint("in", $"{_id}/waits", starts: true), wait);
        await CallAsync("/waits", "{}");
        var resumed = await CallAsync("/on", body, headers);

        repeated.Run.ShouldBe(first.Run);
        foreach (var answer in new[] { first, repeated, resumed })
            (answer.Status, (string?)JsonNode.Parse(answer.Text)!["subStatus"]).ShouldBe((status, "Faulted"));
    }

    [Fact]
    public async Task A_limited_key_opens_nothing_else_and_keeps_its_role()
    {
        await PublishAsync(("policy", Literal("Admin")));
        (await CallAsync("?cluster=demo", "{}", Bearer)).Status.ShouldBe(HttpStatusCode.Forbidden);

        using var other = await _server.SendAsync(HttpMethod.Post, "/workflows/cluster-backup", "{}", _key);
        other.StatusCode.ShouldBe(HttpStatusCode.Forbidden);
        foreach (var path in new[] { "/api/clusters", "/elsa/api/workflow-instances", "/runs" })
        {
            using var answer = await _server.SendAsync(HttpMethod.Get, path, token: _key);
            answer.StatusCode.ShouldBe(HttpStatusCode.Forbidden);
        }
    }

    private static JsonObject List(params string[] items) => Input("Object", RuntimeJson.Serialize(items));

    /// <summary>The run ends before its last step, which only makes the workflow need a cluster.</summary>
    private async Task<string> PublishAsync(params (string, JsonNode?)[] settings)
    {
        var endpoint = Endpoint("in", _id, starts: true, [("authorize", Literal(true)), .. settings]);
        var isOpen = !(bool)endpoint["authorize"]!["expression"]!["value"]!;
        var work = isOpen ? Response("out", "'open'") : Activity("Masterplan.BackupEtcd", "backup");
        var save = JsonNode.Parse(Save(_id, null, endpoint, Activity("Elsa.FlowDecision", "if", ("condition", Literal(false))), work))!;
        save["model"]!["root"]!["connections"]![1]!["source"]!["port"] = "True";
        save["model"]!["inputs"] = JsonNode.Parse("""
            [{"name": "Cluster", "type": "String"}, {"name": "Node", "type": "String"},
             {"name": "Count", "type": "Int32"}, {"name": "Run", "type": "String"}]
            """);
        var saved = await AsAdminAsync("/elsa/api/workflow-definitions", save.ToJsonString());

        var key = await AsAdminAsync($"/api/keys/{_id}", $$"""{"role": "Operator", "workflow": "{{_id}}"}""");
        _key = (string)JsonNode.Parse(key)!["key"]!;
        return saved;
    }

    private Task<string> PublishFailingAsync(string id, params JsonObject[] endpoints)
    {
        var failing = Activity("Elsa.WriteLine", "fail", ("text", Input("JavaScript", "missing()")));
        return AsAdminAsync("/elsa/api/workflow-definitions", Save(id, null, [.. endpoints, failing]));
    }

    private async Task<string> AsAdminAsync(string path, string body)
    {
        var token = await _server.TokenAsync(AccessRole.Admin);
        using var answer = await _server.SendAsync(HttpMethod.Post, path, body, token);
        return await answer.Content.ReadAsStringAsync(Token);
    }

    private async Task<Answer> CallAsync(string query, string body, params (string, string)[] headers)
    {
        var type = char.IsLetter(body[0]) ? "application/x-www-form-urlencoded" : "application/json";
        using var request = new HttpRequestMessage(HttpMethod.Post, $"/workflows/{_id}{query}");
        request.Content = new StringContent(body, Encoding.UTF8, type);
        foreach (var (name, value) in headers)
            request.Headers.Add(name, value);
        using var answer = await _server.Client.SendAsync(request, Token);
        return new(answer.StatusCode, await answer.Content.ReadAsStringAsync(Token));
    }

    private async Task<JsonNode> InputAsync(Answer answer) =>
        JsonNode.Parse(RuntimeJson.Serialize((await Runs.GetAsync(answer.Run, Token)).Input))!;

    private async Task<int> CountAsync() =>
        (await Runs.ListAsync(new() { DefinitionId = _id }, Token)).Items.Count;

    private sealed record Answer(HttpStatusCode Status, string Text)
    {
        public string Run => ((string?)JsonNode.Parse(Text)!["run"]).ShouldNotBeNull(Text);
    }
}

/// <summary>A server that has the spec of the cluster 'demo', but has built nothing.</summary>
public sealed class KnownCluster : IAsyncLifetime
{
    internal TestServer Server { get; private set; } = null!;

    public async ValueTask InitializeAsync()
    {
        Server = await TestServer.StartWithCloudAsync();
        await Server.Services.GetRequiredService<ClusterRegistry>().AcceptAsync("demo", "", default);
    }

    public ValueTask DisposeAsync() => Server.DisposeAsync();
}
