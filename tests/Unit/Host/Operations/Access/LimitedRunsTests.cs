using System.Net;
using System.Text.Json.Nodes;
using Masterplan.Operations.Access;
using Masterplan.Runtime.Authoring.State;
using static Masterplan.Host.Tests.Server.Api.EndpointFlow;

namespace Masterplan.Host.Tests.Operations.Access;

/// <summary>A run carries its starter's clusters to every step and every run that it causes.</summary>
public sealed class LimitedRunsTests(TwoClusters fixture) : IClassFixture<TwoClusters>
{
    private const string Staging = """{"Cluster": "staging"}""";

    /// <summary>No check at the start can see which cluster this is.</summary>
    private static JsonObject ComputedProd => Input("JavaScript", "'pr' + 'od'");

    [Theory]
    [InlineData("step")]
    [InlineData("operation")]
    [InlineData("Elsa.ExecuteWorkflow")]
    [InlineData("Elsa.DispatchWorkflow")]
    [InlineData("Elsa.PublishEvent")]
    public async Task No_way_leads_to_another_cluster(string way)
    {
        var name = Literal($"event-{Guid.NewGuid():N}");
        var trigger = Activity("Elsa.Event", "on", ("eventName", name.DeepClone()), ("canStartWorkflow", true));
        var reaching = way switch
        {
            "operation" => await fixture.PublishAsync(
                Activity("Masterplan.RunOperation", "run", ("cluster", ComputedProd), ("operation", Literal("cluster-backup")))),
            "Elsa.PublishEvent" => await fixture.PublishAsync(trigger, TwoClusters.Ask(ComputedProd)),
            _ => await fixture.PublishAsync(TwoClusters.Ask(ComputedProd)),
        };
        var forged = Input("Object", """{"$starter": "{\"Name\": \"nobody\"}"}""");
        var first = way switch
        {
            "step" or "operation" => reaching,
            "Elsa.PublishEvent" => await fixture.PublishAsync(Activity(way, "call", ("eventName", name))),
            _ => await fixture.PublishAsync(Activity(way, "call", ("workflowDefinitionId", Literal(reaching)), ("input", forged))),
        };

        await fixture.StartAsync(first, await fixture.StagingKeyAsync(), """{"Cluster": "staging", "$starter": "{}"}""");

        (await IncidentAsync(reaching)).Message.ShouldContain("This concerns cluster 'prod'");
    }

    [Fact]
    public async Task A_loop_over_all_clusters_visits_only_those_of_its_starter()
    {
        var workflow = await fixture.PublishAsync(Activity("Masterplan.ForEachCluster", "each", ("body", TwoClusters.Ask())));
        var key = await fixture.StagingKeyAsync();

        var approval = await fixture.ApprovalOfAsync(await fixture.StartAsync(workflow, key, "{}"));

        (await fixture.PostAsync($"/api/approvals/{approval}/approve", "{}", key)).ShouldBe(HttpStatusCode.OK, "\"cluster\":\"staging\"");
    }

    [Fact]
    public async Task A_retry_of_all_with_one_cause_leaves_other_clusters_alone()
    {
        var admin = await fixture.Server.TokenAsync(AccessRole.Admin);
        var fault = Activity("Elsa.Fault", "fault", ("message", Literal("Broken")));
        var (own, foreign) = (await fixture.PublishAsync(fault), await fixture.PublishAsync((JsonObject)fault.DeepClone()));
        await fixture.StartAsync(own, admin, Staging);
        await fixture.StartAsync(foreign, admin, """{"Cluster": "prod"}""");
        var (ownBefore, foreignBefore) = (await IncidentAsync(own), await IncidentAsync(foreign));

        var reply = await fixture.PostAsync($"/api/runs/{ownBefore.InstanceId}/retry-alike", "{}", await fixture.StagingKeyAsync());

        reply.ShouldBe(HttpStatusCode.Accepted);
        await TwoClusters.UntilAsync(async () => (await IncidentAsync(own)).Id != ownBefore.Id);
        (await IncidentAsync(foreign)).Id.ShouldBe(foreignBefore.Id);
    }

    [Fact]
    public async Task A_run_that_will_reach_another_cluster_is_not_steered()
    {
        var wait = Activity("Elsa.Event", "wait", ("eventName", Literal("promote")));
        var workflow = await fixture.PublishAsync(wait, TwoClusters.Ask(Literal("prod")));
        var run = await fixture.StartAsync(workflow, await fixture.Server.TokenAsync(AccessRole.Operator), Staging);

        var reply = await fixture.PostAsync(
            "/elsa/api/events/promote/trigger", $$"""{"workflowInstanceId": "{{run}}"}""", await fixture.StagingKeyAsync());

        reply.ShouldBe(HttpStatusCode.Forbidden, "prod");
    }

    [Fact]
    public async Task The_limit_of_a_user_holds_at_once_for_a_token_that_is_older()
    {
        var (admin, token) = (await fixture.Server.TokenAsync(AccessRole.Admin), await fixture.Server.TokenAsync(AccessRole.Operator));
        const string Pause = "/api/schedules/nightly@prod/pause";

        (await fixture.PostAsync("/api/users/Operator/clusters", """{"clusters": ["staging"]}""", admin)).ShouldBe(HttpStatusCode.NoContent);
        (await fixture.PostAsync(Pause, "{}", token)).ShouldBe(HttpStatusCode.Forbidden, "is limited to staging");
        (await fixture.GetAsync("/api/clusters/prod/spec", token)).ShouldBe(HttpStatusCode.OK);

        (await fixture.PostAsync("/api/users/Operator/clusters", "{}", admin)).ShouldBe(HttpStatusCode.NoContent);
        (await fixture.PostAsync(Pause, "{}", token)).ShouldBe(HttpStatusCode.OK);
    }

    [Theory]
    [InlineData(AccessRole.Operator, "a", "one")]
    [InlineData(AccessRole.Operator, "a b", "one two")]
    [InlineData(AccessRole.Operator, "a free", null)]
    [InlineData(AccessRole.Operator, "", null)]
    [InlineData(AccessRole.Admin, "a", null)]
    internal void The_clusters_of_groups_add_up(AccessRole role, string groups, string? clusters)
    {
        var list = new AccessList { Groups = [new("a", ["one"]), new("b", ["two", "one"])] };

        list.RightsOf(role, groups.Split(' ', StringSplitOptions.RemoveEmptyEntries)).Clusters.ShouldBe(clusters?.Split(' '));
    }

    private async Task<Incident> IncidentAsync(string workflow)
    {
        Incident? found = null;
        await TwoClusters.UntilAsync(async () =>
        {
            var runs = (await fixture.Runs.ListAsync(new() { DefinitionId = workflow })).Items.Select(run => run.Id);
            found = (await fixture.Runs.OpenIncidentsAsync()).FirstOrDefault(incident => runs.Contains(incident.InstanceId));
            return found is not null;
        });
        return found!;
    }
}
