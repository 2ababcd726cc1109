using System.Net;
using System.Text.Json.Nodes;
using Masterplan.Host.Tests.Operations.Access;
using Masterplan.Operations.Access;
using Masterplan.Runtime.Definitions;
using Microsoft.Extensions.DependencyInjection;
using static Masterplan.Host.Tests.Server.Api.EndpointFlow;

namespace Masterplan.Host.Tests.Server.Elsa.Definitions;

/// <summary>A mistake is named before a version is live, and before a run changes anything.</summary>
public sealed class VersionChecksTests(TwoClusters fixture) : IClassFixture<TwoClusters>
{
    private const string Path = "/elsa/api/workflow-definitions";

    private static readonly Dictionary<string, string> Errors = new()
    {
        ["stray step"] = "No run can reach the step",
        ["schedule without a cluster"] = "gives no cluster",
    };

    private readonly string _id = $"flow-{Guid.NewGuid():N}";

    public static MatrixTheoryData<string, string> MistakesAndRoutes => new(
        Errors.Keys, ["", "/ID/publish", "/ID/execute", "/ID/dispatch", "/ID/plan", "bulk"]);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private IWorkflowDefinitions Definitions => fixture.Server.Services.GetRequiredService<IWorkflowDefinitions>();

    [Theory]
    [MemberData(nameof(MistakesAndRoutes))]
    public async Task Draft_with_a_mistake_is_neither_published_nor_started(string mistake, string route)
    {
        var body = Drawing(mistake);
        await Definitions.SaveAsync(body["model"]!.DeepClone().AsObject(), Token);

        var answer = route switch
        {
            "" => await PostAsync(Path, body.ToJsonString()),
            "bulk" => await PostAsync(
                "/elsa/api/bulk-actions/publish/workflow-definitions/by-definition-ids", $$"""{"definitionIds": ["{{_id}}"]}"""),
            _ => await PostAsync(Path + route.Replace("ID", _id), """{"versionOptions": "Latest"}"""),
        };

        answer.Text.ShouldContain(Errors[mistake]);
        (await Definitions.FindAsync(_id, VersionOptions.Published, Token)).ShouldBeNull();
        (await fixture.Runs.ListAsync(new() { DefinitionIds = [_id] }, Token)).TotalCount.ShouldBe(0);
    }

    [Fact]
    public async Task Stored_version_with_a_stray_step_keeps_running()
    {
        await Definitions.ImportAsync(Drawing("stray step")["model"]!.ToJsonString(), Token);

        (await PostAsync($"{Path}/{_id}/execute", "{}")).ShouldBe(HttpStatusCode.OK, "Finished");
    }

    [Theory]
    [InlineData("stagin", "staging-worker-1", "names cluster 'stagin', which does not exist")]
    [InlineData("staging", "staging-wroker-1", "names node 'staging-wroker-1', which cluster 'staging' cannot have")]
    [InlineData("", "prod-worker-1", "names node 'prod-worker-1', which cluster 'staging' cannot have")]
    public async Task Misspelt_name_is_refused_at_every_start(string cluster, string node, string fault)
    {
        var workflow = await fixture.PublishAsync(Cordon("first", "staging", "staging-worker-1"), Cordon("second", cluster, node));

        foreach (var route in new[] { "plan", "execute", "dispatch", "bulk-dispatch" })
        {
            var answer = await PostAsync($"{Path}/{workflow}/{route}", """{"input": {"Cluster": "staging"}, "count": 1}""");
            answer.Status.ShouldBe(HttpStatusCode.BadRequest, route);
            answer.Text.Replace("\\u0027", "'").ShouldContain(fault, customMessage: route);
        }

        (await fixture.Runs.ListAsync(new() { DefinitionIds = [workflow] }, Token)).TotalCount.ShouldBe(0);
    }

    [Fact]
    public async Task Editor_reads_the_warnings_before_the_version_is_live()
    {
        var body = Save(_id, null, Cordon("first", "stagin", "worker-1"));

        (await PostAsync($"{Path}?warnings=refuse", body)).ShouldBe(HttpStatusCode.BadRequest, "which does not exist");
        (await Definitions.FindAsync(_id, VersionOptions.Published, Token)).ShouldBeNull();

        (await PostAsync(Path, body)).ShouldBe(HttpStatusCode.OK, "which does not exist");
        (await Definitions.FindAsync(_id, VersionOptions.Published, Token)).ShouldNotBeNull();
    }

    private static JsonObject Cordon(string id, string cluster, string node) =>
        Activity("Masterplan.CordonNode", id, ("cluster", Literal(cluster)), ("node", Literal(node)));

    private JsonNode Drawing(string mistake)
    {
        if (mistake == "stray step")
        {
            var body = JsonNode.Parse(Save(_id, null, Activity("Elsa.WriteLine", "say", ("text", Literal("hello")))))!;
            body["model"]!["root"]!["activities"]!.AsArray().Add(Activity("Elsa.WriteLine", "stray", ("text", Literal("never"))));
            return body;
        }

        var cron = Activity("Elsa.Cron", "nightly", ("cronExpression", Literal("0 1 * * *")));
        cron["customProperties"] = new JsonObject { ["canStartWorkflow"] = true };
        var scheduled = JsonNode.Parse(Save(_id, null, cron, Cordon("cordon", "", "worker-1")))!;
        scheduled["model"]!["inputs"] = JsonNode.Parse("""[{"name": "Cluster", "type": "String"}]""");
        return scheduled;
    }

    private async Task<Reply> PostAsync(string path, string body) =>
        await fixture.PostAsync(path, body, await fixture.Server.TokenAsync(AccessRole.Admin));
}
