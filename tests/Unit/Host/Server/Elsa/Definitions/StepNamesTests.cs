using System.Text.Json.Nodes;
using Masterplan.Host.Tests.Web;
using Masterplan.Operations.Access;
using Masterplan.Server.Elsa.Definitions;
using static Masterplan.Host.Tests.Server.Api.EndpointFlow;

namespace Masterplan.Host.Tests.Server.Elsa.Definitions;

public sealed class StepNamesTests(SharedServer shared) : IClassFixture<SharedServer>
{
    [Theory]
    [InlineData("Elsa.FlowDecision", "condition", "JavaScript", "1 +", "Is it full?", "FlowDecision1", "Is it full?")]
    [InlineData("Elsa.Delay", "timeSpan", "Literal", "soon", "", "Delay1", "Delay1")]
    [InlineData("Masterplan.ListNodes", "role", "Literal", "boss", null, "ListNodes1", "ListNodes1")]
    [InlineData("Elsa.WriteLine", "text", "Liquid", "{% if %}", null, null, "Write Line")]
    public async Task Error_of_publishing_names_its_step_inside_a_body(
        string type, string input, string syntax, string value, string? text, string? name, string shown)
    {
        var metadata = new JsonObject { ["displayText"] = text };
        var step = Activity(type, "9df6290c", (input, Input(syntax, value)), ("name", name), ("metadata", metadata));
        var save = Save("faulty", null, Activity("Elsa.ForEach", "loop", ("body", step)));
        var token = await shared.Server.TokenAsync(AccessRole.Admin);

        using var answer = await shared.Server.SendAsync(HttpMethod.Post, "/elsa/api/workflow-definitions", save, token);

        var refusal = JsonNode.Parse(await answer.Content.ReadAsStringAsync(TestContext.Current.CancellationToken))!;
        var (path, messages) = refusal["errors"]!.AsObject().ShouldHaveSingleItem();
        path.ShouldStartWith("root.activities[0].body");
        $"{messages![0]}".ShouldStartWith($"step '{shown}' at {path}: ");
        refusal["faults"]![0]!["step"]!["ids"]!.AsArray().GetValues<string>().TakeLast(2).ShouldBe(["loop", "9df6290c"]);
    }

    [Theory]
    [InlineData("5fee1fdf757c24f1", "Disk report (Zürich)", "disk-report-zürich")]
    [InlineData("5fee1fdf757c24f1", "../../.profile", "profile")]
    [InlineData("5fee1fdf757c24f1", "?!", "5fee1fdf757c24f1")]
    [InlineData("cluster-upgrade", "Upgrade a cluster", "cluster-upgrade")]
    [InlineData("../up", "Up", "%2E.%2Fup")]
    public void File_is_named_after_its_workflow_unless_a_person_chose_the_id(string id, string name, string file) =>
        ReadableName.Of(id, name).ShouldBe(file);
}
