using System.Net;
using System.Text.Json.Nodes;
using Masterplan.Host.Tests.Web;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Runs;
using Microsoft.Extensions.DependencyInjection;
using static Masterplan.Host.Tests.Operations.Workflows.StepRows;
using static Masterplan.Host.Tests.Server.Api.EndpointFlow;

namespace Masterplan.Host.Tests.Operations.Workflows;

public sealed class OpenEndpointTests(SharedServer shared) : IClassFixture<SharedServer>
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private IServiceProvider Services => shared.Server.Services;

    private IWorkflowDefinitions Definitions => Services.GetRequiredService<IWorkflowDefinitions>();

    [Theory]
    [InlineData("missing", "null", false)]
    [InlineData("no-expression", """{"typeName": "Boolean", "expression": null}""", false)]
    [InlineData("no-value", """{"expression": {"type": "Literal"}}""", false)]
    [InlineData("empty", """{"expression": {"type": "Literal", "value": ""}}""", false)]
    [InlineData("undefined", """{"expression": {"type": "JavaScript", "value": "undefined"}}""", false)]
    [InlineData("true", """{"expression": {"type": "Literal", "value": true}}""", false)]
    [InlineData("false", """{"expression": {"type": "Literal", "value": false}}""", true)]
    [InlineData("text", """{"expression": {"type": "Literal", "value": "false"}}""", true)]
    [InlineData("computed", """{"expression": {"type": "JavaScript", "value": "false"}}""", true)]
    public async Task Only_the_value_false_opens_an_endpoint(string name, string authorize, bool isOpen)
    {
        var endpoint = Endpoint("in", name, starts: true);
        endpoint["authorize"] = JsonNode.Parse(authorize);
        await PublishAsync(Document(name, endpoint, Response("out", "'hello'")));

        using var answer = await shared.Server.SendAsync(HttpMethod.Post, $"/workflows/{name}", "{}");

        answer.StatusCode.ShouldBe(isOpen ? HttpStatusCode.OK : HttpStatusCode.Unauthorized);
    }

    [Fact]
    public void Publishing_refuses_every_step_that_touches_a_cluster()
    {
        var accepted = Of(Services).Where(kind => !IsRefused(Draw(kind))).Select(kind => kind.Name);

        accepted.ShouldBe(WithoutCluster, ignoreOrder: true);
    }

    [Theory]
    [InlineData("DrainNode", true)]
    [InlineData("Notify", false)]
    public async Task Publishing_follows_calls_and_embedded_workflows(string step, bool isRefused)
    {
        var inner = Document($"Inner{step}", Draw(Of(Services).Single(kind => kind.Name == step)));
        inner["options"]!["usableAsActivity"] = true;
        await PublishAsync(inner);
        await PublishAsync(Document($"middle-{step}", Call($"middle-{step}"), Activity($"Inner{step}", "embedded")));

        IsRefused(Call($"Inner{step}")).ShouldBe(isRefused);
        IsRefused(Activity($"Inner{step}", "embedded")).ShouldBe(isRefused);
        IsRefused(Call($"middle-{step}")).ShouldBe(isRefused);
    }

    [Theory]
    [InlineData("Elsa.ExecuteWorkflow")]
    [InlineData("Elsa.DispatchWorkflow")]
    [InlineData("Elsa.PublishEvent")]
    public async Task No_run_that_an_open_endpoint_causes_touches_a_cluster(string link)
    {
        var id = link.Split('.')[1];
        var kinds = Of(Services).FindAll(kind => !WithoutCluster.Contains(kind.Name));
        var trigger = Activity("Elsa.Event", "event", ("eventName", Literal(id)), ("customProperties", new JsonObject { ["canStartWorkflow"] = true }));
        var all = Activity("Elsa.Parallel", "all", ("activities", new JsonArray([.. kinds.Select(Draw)])));
        var isEvent = link == "Elsa.PublishEvent";
        await PublishAsync(isEvent ? Document($"all-{id}", trigger, all) : Document($"all-{id}", all));
        var cause = Activity(link, "link", isEvent ? ("eventName", Literal(id)) : ("workflowDefinitionId", Input("JavaScript", $"'all-{id}'")));
        await PublishAsync(Document(id, Open(id), cause));

        using var answer = await shared.Server.SendAsync(HttpMethod.Post, $"/workflows/{id}", "{}");

        var (instances, runtime) = (Services.GetRequiredService<IWorkflowInstances>(), Services.GetRequiredService<IWorkflowRuntime>());
        await runtime.WaitAsync((await instances.ListAsync(new() { DefinitionId = id }, Token)).Items.Single().Id, Token);
        var run = (await instances.ListAsync(new() { DefinitionId = $"all-{id}" }, Token)).Items.Single().Id;
        await runtime.WaitAsync(run, Token).WaitAsync(TestServer.Guard, Token);
        var incidents = await instances.IncidentsAsync(run, cancellationToken: Token);
        var refused = incidents.Where(incident => incident.Message.Contains("Anybody")).Select(incident => incident.ActivityId);
        kinds.Select(kind => kind.Name).Except(refused).ShouldBeEmpty();
    }

    private static JsonObject Open(string path) => Endpoint("in", path, starts: true, ("authorize", Literal(false)));

    private Task<WorkflowDefinition> PublishAsync(JsonObject document) => Definitions.ImportAsync(document.ToJsonString(), Token);

    private bool IsRefused(JsonObject step)
    {
        var faults = Definitions.Validate(Document("open", Open("open"), step).ToJsonString());
        faults.ShouldAllBe(fault => fault.Message.Contains("Anybody"));
        return faults.Count > 0;
    }
}
