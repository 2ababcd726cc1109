using System.Net;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Host.Tests.Operations.Runs.Webhooks;
using Masterplan.Host.Tests.Operations.Steering;
using Masterplan.Host.Tests.Server.Api;
using Masterplan.Host.Tests.Web;
using Masterplan.Operations.Access;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Runs;
using Microsoft.Extensions.DependencyInjection;
using static Masterplan.Host.Tests.Server.Api.EndpointFlow;

namespace Masterplan.Host.Tests.Server.Elsa;

public sealed class StepTestEndpointTests(BuiltCluster cluster) : IClassFixture<BuiltCluster>
{
    private const string Route = "/elsa/api/tests/activities";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>An input that begins with = is JavaScript.</summary>
    [Theory]
    [InlineData("Elsa.RunJavaScript", "script: return 40 + 2", "Completed", "\"Result\":42")]
    [InlineData("Elsa.RunJavaScript", "script: return variables.Names.length + input.Text", "Completed", "\"Result\":\"2given\"")]
    [InlineData("Elsa.RunJavaScript", "script: return getOutputFrom('Tested', 'Count') + 1", "Completed", "\"Result\":8")]
    [InlineData("Elsa.RunJavaScript", "script: return nothing.here", "Faulted", "nothing is not defined")]
    [InlineData("Elsa.RunJavaScript", "script: return getOutputFrom('Untested', 'Nodes').length", "Faulted", "lacks the output 'Nodes' of the step 'List nodes'")]
    [InlineData("Elsa.FlowDecision", "condition: =1 > 2", "Completed", "\"Outcomes\":[\"False\"]")]
    [InlineData("Elsa.Delay", "timeSpan: 01:00:00", "Completed", "Not previewed")]
    [InlineData("Elsa.PublishEvent", "eventName: Go", "Completed", "Not previewed")]
    [InlineData("Masterplan.ListNodes", "role: any", "Completed", "\"Nodes\":[\"demo-worker-1\",\"demo-master-1\"]")]
    [InlineData("Masterplan.GetObjects", "kind: nodes", "Completed", "\"Count\":2")]
    [InlineData("Masterplan.WaitForCondition", "kind: nodes; condition: DiskPressure", "Faulted", "DiskPressure")]
    [InlineData("Masterplan.WaitForEtcdQuorum", "etcdCluster: infra", "Completed", "\"outputs\":{}")]
    [InlineData("Masterplan.CordonNode", "node: worker-1", "Completed", "cordon   node")]
    [InlineData("Masterplan.CordonNode", "node: wroker-1", "Faulted", "Node 'wroker-1': It does not exist.")]
    [InlineData("Masterplan.RunCommand", "node: worker-1; command: reboot", "Completed", "\"outputs\":{\"Step's plan\"")]
    [InlineData("Masterplan.ApplyObjects", "manifest: {apiVersion: v1, kind: ConfigMap, metadata: {name: note}}", "Completed", "note")]
    [InlineData("Masterplan.RunOperation", "operation: cluster-backup", "Completed", "Step's plan")]
    public async Task A_step_shows_its_outputs_its_error_or_its_plan_and_changes_nothing(string type, string inputs, string status, string shown)
    {
        var runs = await CountRunsAsync();

        var result = await TestAsync(Step(type, inputs));

        $"{result["status"]}".ShouldBe(status, $"{result}");
        Plain(result).ShouldContain(shown);
        (await CountRunsAsync()).ShouldBe(runs);
        var untouched = await TestAsync(Step("Masterplan.GetObjects", "kind: nodes; field: spec.unschedulable=true"));
        $"{untouched["outputs"]!["Count"]}".ShouldBe("0");
    }

    [Fact]
    public async Task A_step_in_a_loop_over_nodes_gets_the_first_worker()
    {
        var loop = Activity("Masterplan.ForEachNode", "Loop", ("body", Step("Masterplan.RunCommand", "command: echo ${variable:CurrentNode}")));

        Plain(await TestAsync(loop, "Workflow1:flow:Loop:Step")).ShouldContain("demo-worker-1");
    }

    [Fact]
    public async Task A_request_is_sent_once_and_its_secret_is_not_shown()
    {
        await using var receiver = await Receiver.StartAsync(503);
        cluster.Server.Services.GetRequiredService<ClusterSecrets>().SaveOwn("demo", "token", "much-too-secret");
        var step = Step("Elsa.SendHttpRequest", $$"""url: {{receiver.Url}}; method: POST; content: {"token": "${secret:token}"}; enableResiliency: true""");

        var result = await TestAsync(step);

        $"{(await receiver.NextAsync()).Body["token"]}".ShouldBe("much-too-secret");
        $"{result["status"]}".ShouldBe("Running");
        Plain(result).ShouldNotContain("much-too-secret");
        var audit = await cluster.Server.Services.GetRequiredService<AuditLog>().ReadAsync("demo", 0, 1, Token);
        (audit[0].Who, audit[0].What).ShouldBe(("Admin", "Test a step"));
    }

    [Theory]
    [InlineData(AccessRole.Viewer, "Step", HttpStatusCode.Forbidden, "")]
    [InlineData(AccessRole.Operator, "Step", HttpStatusCode.Forbidden, "")]
    [InlineData(AccessRole.Admin, "Other", HttpStatusCode.BadRequest, "has no step 'Workflow1:flow:Other'")]
    [InlineData(AccessRole.Admin, "Unfinished", HttpStatusCode.BadRequest, "The input 'Command' is required.")]
    internal async Task Refusals_have_their_status(AccessRole role, string step, HttpStatusCode status, string reason)
    {
        using var answer = await SendAsync(Step("Elsa.RunJavaScript", "script: 1"), $"Workflow1:flow:{step}", role);

        answer.StatusCode.ShouldBe(status);
        Regex.Unescape(await answer.Content.ReadAsStringAsync(Token)).ShouldContain(reason);
    }

    [Fact]
    public async Task A_request_to_a_private_address_is_refused_as_in_a_run()
    {
        await using var receiver = await Receiver.StartAsync();
        await using var guarded = await TestServer.StartWithCloudAsync(replace: services =>
        {
            var options = (RuntimeOptions)services.Last(service => service.ServiceType == typeof(RuntimeOptions)).ImplementationInstance!;
            services.AddSingleton(options with { AllowPrivateAddresses = false });
        });

        using var answer = await SendAsync(Step("Elsa.SendHttpRequest", $"url: {receiver.Url}"), "Step", AccessRole.Admin, guarded);

        (await answer.Content.ReadAsStringAsync(Token)).ShouldContain("has a loopback or private address");
        receiver.HasMore.ShouldBeFalse();
    }

    [Fact]
    public async Task A_host_with_old_records_tests_no_step_of_that_cluster()
    {
        await using var steered = new SteeredServer();
        await steered.InitializeAsync();
        steered.Outdate((await steered.NewTrialAsync()).Cluster);

        using var answer = await SendAsync(Step("Masterplan.ListNodes", "role: any"), "Step", AccessRole.Admin, steered.Server);

        answer.StatusCode.ShouldBe(HttpStatusCode.ServiceUnavailable);
        (await answer.Content.ReadAsStringAsync(Token)).ShouldContain("a test says so");
    }

    private static JsonObject Step(string type, string inputs) => Activity(type, "Step",
    [
        .. from input in inputs.Split("; ")
           let parts = input.Split(": ", 2)
           select (parts[0], (JsonNode?)(parts[1] is ['=', .. var script] ? Input("JavaScript", script) : Literal(parts[1]))),
    ]);

    private static string Plain(JsonNode result) =>
        result.ToJsonString(new() { Encoder = System.Text.Encodings.Web.JavaScriptEncoder.UnsafeRelaxedJsonEscaping });

    private async Task<long> CountRunsAsync() =>
        (await cluster.Server.Services.GetRequiredService<IWorkflowInstances>().ListAsync(new(), Token)).TotalCount;

    private async Task<JsonNode> TestAsync(JsonObject step, string node = "Workflow1:flow:Step")
    {
        using var answer = await SendAsync(step, node, AccessRole.Admin);
        var text = await answer.Content.ReadAsStringAsync(Token);
        answer.StatusCode.ShouldBe(HttpStatusCode.OK, text);
        return JsonNode.Parse(text)!;
    }

    /// <summary>Saves a draft in which another step is unfinished, and sends what Studio sends.</summary>
    private async Task<HttpResponseMessage> SendAsync(JsonObject step, string node, AccessRole role, TestServer? server = null)
    {
        server ??= cluster.Server;
        JsonObject[] others =
            [Activity("Masterplan.ListNodes", "Tested", ("name", "Tested")), Activity("Masterplan.ListNodes", "Untested"), Activity("Masterplan.RunCommand", "Unfinished")];
        var model = JsonNode.Parse(Save("draft", null, [.. others, step]))!["model"]!.DeepClone().AsObject();
        model["inputs"] = JsonNode.Parse("""[{"name": "Cluster", "type": "String"}, {"name": "Text", "type": "String"}]""");
        model["variables"] = JsonNode.Parse("""[{"id": "v1", "name": "Names", "typeName": "Object"}]""");
        model["customProperties"] = JsonNode.Parse("""{"VariableTestValues": {"v1": "[\"a\", \"b\"]"}}""");
        var draft = await server.Services.GetRequiredService<IWorkflowDefinitions>().SaveAsync(model, Token);

        var request = $$"""
            {"workflowDefinitionHandle": {"definitionId": null, "definitionVersionId": "{{draft.Id}}"},
             "activityHandle": {"activityId": null, "activityNodeId": "{{node}}"},
             "input": {"Text": "given"}, "outputs": {"Tested": {"Count": 7} } }
            """;
        return await server.SendAsync(HttpMethod.Post, Route, request, await server.TokenAsync(role));
    }
}
