using System.Text.Json.Nodes;
using Masterplan.Operations.Workflows;
using Masterplan.Runtime.Definitions;
using static Masterplan.Host.Tests.Server.Api.EndpointFlow;

namespace Masterplan.Host.Tests.Server.Elsa.Definitions;

public sealed class OperationChecksTests
{
    private static readonly Release Shipped = Release.OfProgram();

    [Theory]
    [InlineData("cluster-upgrade", "", "version: It is missing")]
    [InlineData("cluster-upgrade", """{"version": "v1.37.1", "soke": "${input:Soak}"}""", "soke: There is no such input")]
    [InlineData("cluster-upgrade", "version: v1.37.1", "not a JSON object")]
    [InlineData("worker-add", """{"workers": "many"}""", "not a whole number")]
    [InlineData("node-launch", "", "It is no operation")]
    public void Wrong_input_is_found_when_publishing(string operation, string inputs, string warning) =>
        WarningsOf(operation, Literal(inputs)).ShouldHaveSingleItem().ShouldContain(warning);

    [Fact]
    public void Repeated_input_is_found_when_publishing() =>
        WarningsOf("worker-add", Literal("""{"workers": 1, "workers": 2}""")).ShouldHaveSingleItem().ShouldContain("cannot start");

    [Theory]
    [InlineData("Literal", """{"Workers": "3"}""")]
    [InlineData("Literal", """{"workers": "${input:Count}", "pool": ${variable:Pool}}""")]
    [InlineData("Literal", "${variable:All}")]
    [InlineData("JavaScript", "({})")]
    public void Right_or_computed_inputs_get_no_warning(string syntax, string inputs) =>
        WarningsOf("worker-add", Input(syntax, inputs)).ShouldBeEmpty();

    private static List<string> WarningsOf(string operation, JsonObject inputs)
    {
        var step = Activity("Masterplan.RunOperation", "run", ("operation", Literal(operation)), ("inputs", inputs));
        var own = new JsonObject { ["definitionId"] = "own", ["root"] = step };
        return new WorkflowCalls([own, Shipped.Find(operation)!.Document]).WarningsFor("own").Texts();
    }
}
