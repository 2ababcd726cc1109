using System.Net;
using System.Text.Json.Nodes;
using Masterplan.Host.Tests.Operations.Access;
using Masterplan.Operations.Access;
using Masterplan.Runtime.Authoring.State;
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
    public async Task Return_to_an_earlier_draft_with_a_mistake_changes_nothing()
    {
        await Definitions.SaveAsync(Drawing("stray step")["model"]!.DeepClone().AsObject(), Token);
        await Definitions.SaveAsNewAsync(JsonNode.Parse(Save(_id, null, Activity("Elsa.End", "end")))!["model"]!.DeepClone().AsObject());
        await Definitions.PublishAsync(_id, Token);

        (await PostAsync($"{Path}/{_id}/revert/1", "{}")).ShouldBe(HttpStatusCode.BadRequest, Errors["stray step"]);

        (await Definitions.FindAsync(_id, VersionOptions.Latest, Token))!.Version.ShouldBe(2);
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
    public async Task Run_of_an_event_stops_at_its_first_step_if_a_later_one_has_a_misspelt_name()
    {
        var trigger = Activity("Elsa.Event", "on", ("eventName", Literal(_id)));
        trigger["customProperties"] = new JsonObject { ["canStartWorkflow"] = true };
        var workflow = await fixture.PublishAsync(trigger, Cordon("first", "staging", "worker-1"), Cordon("second", "staging", "wroker-2"));

        await PostAsync($"/elsa/api/events/{_id}/trigger", "{}");

        IReadOnlyList<Incident> incidents = [];
        await TwoClusters.UntilAsync(async () => (await fixture.Runs.ListAsync(new() { DefinitionId = workflow }, Token)).Items is [var run]
            && (incidents = await fixture.Runs.IncidentsAsync(run.Id, cancellationToken: Token)).Count > 0);
        incidents[0].ActivityId.ShouldBe("first");
        incidents[0].Message.ShouldContain("names node 'wroker-2'");
    }

    [Fact]
    public async Task Editor_reads_the_warnings_before_the_version_is_live()
    {
        var body = Save(_id, null, Cordon("first", "stagin", "worker-1"));

        (await PostAsync($"{Path}?warnings=refuse", body)).ShouldBe(HttpStatusCode.BadRequest, "which does not exist");
        (await Definitions.FindAsync(_id, VersionOptions.Published, Token)).ShouldBeNull();
        var marked = JsonNode.Parse((await PostAsync($"{Path}?warnings=refuse", body)).Text)!["steps"]!.AsArray();
        marked.GetValues<string>().ShouldContain("first");

        (await PostAsync(Path, body)).ShouldBe(HttpStatusCode.OK, "which does not exist");
        (await Definitions.FindAsync(_id, VersionOptions.Published, Token)).ShouldNotBeNull();
    }

    [Theory]
    [InlineData("SetPoolSize pool=workers workers=2", "names pool 'workers', which does not exist")]
    [InlineData("SetPoolSize pool=worker workers=2", null)]
    [InlineData("CordonNode node=prod-wroker-1", "which none of your clusters can have")]
    [InlineData("DrainNode node=worker-1|UncordonNode node=worker-2", "no step uncordons that node")]
    [InlineData("DrainNode node=worker-1|UncordonNode node=prod-worker-1", null)]
    [InlineData("WaitForApproval subject=Go? expires=4", "has no unit")]
    public async Task Typical_mistake_is_named_before_the_version_is_live(string steps, string? message)
    {
        var body = JsonNode.Parse(Save(_id, null, [.. steps.Split('|').Select(text => text.Split(' ')).Select(Step)]))!;
        body["model"]!["inputs"] = JsonNode.Parse("""[{"name": "Cluster", "type": "String"}]""");

        var answer = await PostAsync($"{Path}?warnings=refuse", body.ToJsonString());

        answer.Status.ShouldBe(message is null ? HttpStatusCode.OK : HttpStatusCode.BadRequest, answer.Text);
        answer.Text.Replace("\\u0027", "'").ShouldContain(message ?? "");

        static JsonObject Step(string[] words) => Activity(
            $"Masterplan.{words[0]}", words[0], [.. words[1..].Select(word => (word.Split('=')[0], (JsonNode?)Literal(word.Split('=')[1])))]);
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
