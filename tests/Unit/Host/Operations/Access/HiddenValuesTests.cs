using System.IO.Compression;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Host.Tests.Operations.Workflows;
using Masterplan.Host.Tests.Web;
using Masterplan.Operations.Access;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Runs;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using static Masterplan.Host.Tests.Server.Api.EndpointFlow;

namespace Masterplan.Host.Tests.Operations.Access;

/// <summary>Every value that only admins may read contains the word "canary". The rows are the server's own routes.</summary>
public sealed partial class HiddenValuesTests : IAsyncLifetime
{
    private const string Canary = "canary";

    private static readonly string[] Drawn = ["mine", "etcd-compaction"];

    private TestServer _server = null!;
    private string _admin = "";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private IWorkflowInstances Instances => _server.Services.GetRequiredService<IWorkflowInstances>();

    /// <summary>The server's own login page, so that no other host gets a request.</summary>
    private string Webhook => $"{_server.Address}login?{Canary}";

    private string Spec => $$"""
        # The shop's cluster.
        masters: {count: 1}
        workers:
          count: 1
          files:
            - path: /etc/shop.conf
              content: |
                password={{Canary}}
        addOns: {coreDns: false, metricsServer: false, ingress: none, volumes: false, networkPolicies: false, trafficProbe: false}
        charts:
          - name: db
            repository: https://charts.example.org
            values:
              auth: {word: {{Canary}}}
            version: 1.2.3
        triggers:
          - {name: nightly, workflow: cluster-backup, cron: 0 3 * * *, inputs: {webhook: "{{Webhook}}"} }

        """;

    public async ValueTask InitializeAsync()
    {
        _server = await TestServer.StartWithCloudAsync();
        _admin = await _server.TokenAsync(AccessRole.Admin);
    }

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    [Fact]
    [Trait("Needs", "time")]
    public async Task No_route_shows_them_to_others_and_a_spec_that_comes_back_keeps_them()
    {
        await RunAsync("/workflows/cluster-apply", new { cluster = "demo", spec = Spec.Replace(Canary, $"old-{Canary}"), webhook = Webhook });
        await RunAsync("/workflows/cluster-bootstrap", new { cluster = "demo", spec = Spec });
        await DrawAndRunAsync();
        var token = await _server.TokenAsync(AccessRole.Operator);
        var (subjects, shown) = (await SubjectsAsync(), await ReadAsync("/api/clusters/demo/spec", null, token));

        var answers = new List<(string Route, string Text)>();
        foreach (var (route, path, body) in GetsOf(subjects).Concat(PostsOf(subjects, shown)))
            answers.Add((route, await ReadAsync(path, body, token)));

        answers.Where(answer => answer.Text.Contains(Canary)).Select(answer => answer.Route).Distinct().ShouldBeEmpty();
        answers.Where(answer => answer.Text.Contains("only admins read this")).DistinctBy(answer => answer.Route).Count().ShouldBeGreaterThan(15);
        (await ReadAsync("/api/clusters/demo/spec", null, _admin)).ShouldBe(Spec);
        await SendBackAsync(shown, token);
        var exported = await ReadAsync("/elsa/api/workflow-definitions/mine/export", null, token);
        (await ReadAsync("/elsa/api/workflow-definitions", $$"""{"model": {{exported}}, "publish": true}""", _admin)).ShouldContain("was hidden in the export");
    }

    [GeneratedRegex(@"\{\**(\w+)[^}]*\}")]
    private static partial Regex Parameter();

    private async Task SendBackAsync(string shown, string token)
    {
        await RunAsync("/workflows/cluster-apply", new { cluster = "demo", spec = shown + "backup: {keep: 9}\n" }, token);

        var stored = await _server.Services.GetRequiredService<ClusterRegistry>().FindAsync("demo", Token);
        stored!.SpecYaml.ShouldBe(Spec + "backup: {keep: 9}\n");
        var copy = JsonSerializer.Serialize(new { cluster = "copy", spec = shown });
        (await ReadAsync("/workflows/cluster-bootstrap", copy, _admin)).ShouldContain("is hidden");
    }

    /// <summary>A user's workflow that has the values in its drawing, its inputs, its outputs and its journal, and suspends.</summary>
    private async Task DrawAndRunAsync()
    {
        var document = StepRows.Document("mine",
            Activity("Elsa.WriteLine", "print", ("text", Input("JavaScript", "getInput('Text')"))),
            Activity("Elsa.SetVariable", "keep", ("variable", new JsonObject { ["id"] = "kept" }), ("value", Input("JavaScript", "getInput('Text')"))),
            Activity("Elsa.Fault", "stop", ("message", Literal("Stopped"))),
            Activity("Masterplan.PlanCluster", "plan", ("spec", Literal(Spec))),
            Activity("Masterplan.NotifyWebhook", "notify", ("url", Literal(Webhook)), ("key", Literal("k")), ("body", Literal("{}"))));
        document["variables"] = JsonNode.Parse("""[{"id": "kept", "name": "Kept", "typeName": "String"}]""");
        document["inputs"] = JsonNode.Parse("""[{"name": "Cluster", "type": "String"}, {"name": "Text", "type": "String"}]""");
        var definitions = _server.Services.GetRequiredService<IWorkflowDefinitions>();
        await definitions.ImportAsync(document.ToJsonString(), Token);
        await RunAsync("/api/clusters/demo/runs", new { workflow = "mine", inputs = new { Text = Spec } }, succeeds: false);

        var edited = (await definitions.FindAsync("etcd-compaction", VersionOptions.Published, Token))!.Document.DeepClone();
        edited["root"]!["activities"]!.AsArray().Add(document["root"]!["activities"]![4]!.DeepClone());
        await definitions.ImportAsync(edited.ToJsonString(), Token);
    }

    private async Task<Subjects> SubjectsAsync()
    {
        string[] workflows = [.. Drawn, WorkflowIds.Apply, WorkflowIds.Bootstrap, WorkflowIds.Webhook];
        var runs = (await Instances.ListAsync(new() { DefinitionIds = workflows }, Token)).Items.Select(run => run.Id).ToList();
        var steps = new List<string>();
        foreach (var run in runs)
            steps.AddRange((await Instances.ExecutionsAsync(run, null, null, Token)).Where(step => $"{step}".Contains(Canary)).Select(step => step.Id));

        var definitions = await _server.Services.GetRequiredService<IWorkflowDefinitions>().ListAsync(VersionOptions.Published, Token);
        var versions = definitions.Where(one => Drawn.Contains(one.DefinitionId)).Select(one => one.Id);
        var schedules = JsonNode.Parse(await ReadAsync("/api/schedules", null, _admin))!.AsArray().Select(one => $"{one!["id"]}");
        return new(runs, steps, [.. versions], [.. schedules.Where(id => id.Contains("nightly"))]);
    }

    private IEnumerable<Request> GetsOf(Subjects subjects) =>
        from endpoint in _server.Endpoints.OfType<RouteEndpoint>()
        where endpoint.Metadata.GetMetadata<IHttpMethodMetadata>()?.HttpMethods.Contains("GET") == true
        let route = "/" + endpoint.RoutePattern.RawText!.Trim('/')
        where !route.Contains("/execute")
        from id in subjects.IdsOf(route)
        from query in subjects.QueriesOf(route)
        let path = Parameter().Replace(route, found => ValueOf(found.Groups[1].Value, id))
        select new Request(route, $"{path}?{query}", Body: null);

    /// <summary>The plans and exports.</summary>
    private static IEnumerable<Request> PostsOf(Subjects subjects, string shown)
    {
        // The apply's first part has the whole spec among its inputs.
        var moved = shown.Replace("count: 1\n", "count: 0\n") + "workerPools: [{name: next, count: 1}]\n";
        (string Path, object Body)[] readings =
        [
            ("/api/clusters/demo/plan", new { spec = shown }),
            ("/api/clusters/demo/apply-plan", new { spec = moved, save = true }),
            ("/api/clusters/demo/dry-run/cluster-bootstrap", new { }),
            ("/api/clusters/demo/dry-run", new { workflow = "mine" }),
            ("/api/clusters/demo/artifacts", new { }),
            ("/api/doctor", new { cluster = "demo" }),
            ("/api/workflows/export", new { }),
            ("/elsa/api/bulk-actions/export/workflow-instances", new { ids = subjects.Runs }),
            ("/elsa/api/bulk-actions/export/workflow-definitions", new { ids = subjects.Versions }),
            ("/elsa/api/workflow-definitions/mine/export", new { }),
        ];
        return readings.Select(one => new Request($"POST {one.Path}", one.Path, JsonSerializer.Serialize(one.Body)));
    }

    private static string ValueOf(string parameter, string id) => parameter switch
    {
        "id" => Uri.EscapeDataString(id),
        "name" => "demo",
        "node" => "demo-worker-1",
        "activityId" => "print",
        _ => "mine",
    };

    private async Task RunAsync(string path, object body, string? token = null, bool succeeds = true)
    {
        var answer = await ReadAsync(path, JsonSerializer.Serialize(body), token ?? _admin);
        var run = ((string?)JsonNode.Parse(answer)!["run"]).ShouldNotBeNull(answer);
        var ended = await _server.Services.GetRequiredService<IWorkflowRuntime>().WaitAsync(run, Token);
        (ended.SubStatus == WorkflowSubStatus.Finished).ShouldBe(succeeds, await ReadAsync($"/api/runs/{run}/summary", null, _admin));
    }

    /// <summary>Unpacks an archive. Of a stream that does not end, it reads the first part.</summary>
    private async Task<string> ReadAsync(string path, string? body, string token)
    {
        using var request = new HttpRequestMessage(body is null ? HttpMethod.Get : HttpMethod.Post, path);
        request.Headers.Authorization = new("Bearer", token);
        request.Content = body is null ? null : new StringContent(body, Encoding.UTF8, "application/json");
        using var answer = await _server.Client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, Token);
        if (!path.Contains("/result"))
            ((int)answer.StatusCode).ShouldNotBe(500, path);

        await using var content = await answer.Content.ReadAsStreamAsync(Token);
        switch (answer.Content.Headers.ContentType?.MediaType)
        {
            case "application/zip":
                await using (var archive = new ZipArchive(content))
                    return string.Concat(archive.Entries.Select(entry => new StreamReader(entry.Open()).ReadToEnd()));
            case "text/event-stream":
                return await ReadEventsAsync(new(content), isLivePage: path.Contains("/live"));
            default:
                return await new StreamReader(content).ReadToEndAsync(Token);
        }
    }

    private static async Task<string> ReadEventsAsync(StreamReader events, bool isLivePage)
    {
        var text = new StringBuilder();
        while (await events.ReadLineAsync(Token) is { } line && line is not ("event: stopped" or "event: end"))
        {
            text.Append(line);
            if (isLivePage && line.StartsWith("data:", StringComparison.Ordinal))
                break;
        }

        return text.ToString();
    }

    private sealed record Request(string Route, string Path, string? Body);

    /// <summary>The IDs of everything that has a hidden value.</summary>
    private sealed record Subjects(List<string> Runs, List<string> Steps, List<string> Versions, List<string> Schedules)
    {
        public List<string> IdsOf(string route) => route switch
        {
            _ when !route.Contains("{id}") => [""],
            _ when route.Contains("runs/") || route.Contains("instances/") => Runs,
            _ when route.Contains("executions/") => Steps,
            _ when route.Contains("schedules/") => Schedules,
            _ => [.. Versions, .. Drawn],
        };

        public IEnumerable<string> QueriesOf(string route) => route switch
        {
            _ when route.EndsWith("/list", StringComparison.Ordinal) => Runs.Select(run => $"workflowInstanceId={run}"),
            _ when route.EndsWith("/by-id", StringComparison.Ordinal) => Steps.Select(step => $"id={step}"),
            _ when route.EndsWith("/many-by-id", StringComparison.Ordinal) => Versions.Select(version => $"ids={version}"),
            "/api/clusters/{name}/spec" => ["", "resolved=true"],
            "/clusters/{name}/spec" or "/clusters/{name}/apply" => Runs.Select(run => $"again={run}").Append(""),
            _ when route.StartsWith("/clusters/{name}/workflows", StringComparison.Ordinal) => Runs.Select(run => $"again={run}"),
            _ => [""],
        };
    }
}
