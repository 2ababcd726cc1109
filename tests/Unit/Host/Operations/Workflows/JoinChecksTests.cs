using System.Text.Json.Nodes;
using Masterplan.Host.Tests.Web;
using Masterplan.Operations.Access;
using Masterplan.Runtime.Definitions;
using Masterplan.Server.Elsa.Definitions.Files;
using Microsoft.Extensions.DependencyInjection;
using static Masterplan.Host.Tests.Operations.Workflows.StepRows;
using static Masterplan.Host.Tests.Server.Api.EndpointFlow;

namespace Masterplan.Host.Tests.Operations.Workflows;

public sealed class JoinChecksTests(SharedServer shared) : IClassFixture<SharedServer>
{
    private const string Parallel = "a>work a>b work>join b>join";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private IWorkflowDefinitions Definitions => shared.Server.Services.GetRequiredService<IWorkflowDefinitions>();

    [Fact]
    public void A_join_without_a_mode_is_refused_beside_every_step_that_may_change_a_cluster()
    {
        var accepted = Of(shared.Server.Services).Where(kind => !IsRefused(Draw(kind))).Select(kind => kind.Name);

        accepted.Where(name => !name.StartsWith("WaitFor", StringComparison.Ordinal))
            .ShouldBe([.. WithoutCluster, "CheckHealth", "ForEachCluster", "GetObjects", "ListNodes"], ignoreOrder: true);
    }

    [Theory]
    [InlineData(Parallel, null, true)]
    [InlineData(Parallel, "", true)]
    [InlineData(Parallel, "WaitAny", false)]
    [InlineData(Parallel, "WaitAllActive", false)]
    [InlineData("a>work work>b b>join a>join", null, true)]
    [InlineData("a>work work>a work>join a>join", null, true)]
    [InlineData("work>a work>b a>join b>join", null, false)]
    [InlineData("a>b a>join b>join join>work", null, false)]
    [InlineData("a>work work>join", null, false)]
    public void Only_the_branches_of_a_join_without_a_mode_count(string lines, string? mode, bool isRefused) =>
        IsRefused(Step("DrainNode"), lines, mode).ShouldBe(isRefused);

    [Fact]
    public async Task Called_workflows_count_and_so_does_one_that_is_not_known_yet()
    {
        foreach (var step in (string[])["DrainNode", "ListNodes"])
            await Definitions.ImportAsync(Document(step, Step(step)).ToJsonString(), Token);

        IsRefused(Call("DrainNode")).ShouldBeTrue();
        IsRefused(Call("'ListNodes'", "JavaScript")).ShouldBeTrue();
        IsRefused(Call("ListNodes")).ShouldBeFalse();
    }

    [Fact]
    public void A_file_keeps_the_mode_that_its_author_chose() =>
        shared.Server.Services.GetRequiredService<StableForm>().Of(Chart(Step("DrainNode"), Parallel, "WaitAny")).ShouldContain("WaitAny");

    [Fact]
    public async Task A_new_join_waits_for_all_active_branches()
    {
        var token = await shared.Server.TokenAsync(AccessRole.Viewer);
        using var found = await shared.Server.SendAsync(HttpMethod.Get, "/elsa/api/descriptors/activities/Elsa.FlowJoin", token: token);

        var written = JsonNode.Parse(await found.Content.ReadAsStringAsync(Token))!["constructionProperties"]!;

        $"{written["Mode"]?["expression"]?["value"]}".ShouldBe("WaitAllActive");
    }

    private static JsonObject Chart(JsonObject work, string lines, string? mode)
    {
        work["id"] = "work";
        var ends = lines.Split(' ').Select(line => line.Split('>')).ToList();
        var steps = ends.SelectMany(pair => pair).Distinct().Select(id => id switch
        {
            "work" => work,
            "join" => Activity("Elsa.FlowJoin", id, ("mode", mode is null ? null : Literal(mode))),
            _ => Activity("Elsa.WriteLine", id, ("text", Literal(id))),
        });
        var document = Document("joined", [.. steps]);
        document["root"]!["connections"] = new JsonArray([.. ends.Select(pair => new JsonObject { ["source"] = pair[0], ["target"] = pair[1] })]);
        return document;
    }

    private JsonObject Step(string name) => Draw(Of(shared.Server.Services).Single(kind => kind.Name == name));

    private bool IsRefused(JsonObject work, string lines = Parallel, string? mode = null)
    {
        var faults = Definitions.Validate(Chart(work, lines, mode).ToJsonString());
        faults.ShouldAllBe(fault => fault.Message.Contains("'mode'"));
        return faults.Count > 0;
    }
}
