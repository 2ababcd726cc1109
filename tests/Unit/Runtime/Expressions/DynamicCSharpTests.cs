using System.Text.Json.Nodes;
using static Masterplan.Runtime.Tests.Flow;

namespace Masterplan.Runtime.Tests.Expressions;

/// <summary>The expressions that the first release evaluated.</summary>
public sealed class DynamicCSharpTests
{
    [Theory]
    [InlineData("(1 + 2) * 3 % 4 + 7 / 2", "4")]
    [InlineData("Variables.Beds[0] / 2.0 - -3", "3.5")]
    [InlineData("return Variables[\"Name\"].Length;", "3")]
    [InlineData("Variables.Beds[1] * 2L + 0.5m", "4.5")]
    [InlineData("Variables.Beds.Count == 3 && !(Variables.Count < 7) || false", "true")]
    [InlineData("Variables.None?.Name == null ? \"yes\" : \"no\"", "yes")]
    [InlineData("Variables.None?.Name ?? Input.Guest.name[0]", "A")]
    [InlineData("$\"{Variables.Name} has {Variables.Beds.Count + 1} beds\"", "bob has 4 beds")]
    [InlineData("$\"{{{Variables.Count,3:D2}}}\"", "{ 07}")]
    [InlineData("'x' + \"\\t\" + WorkflowDefinitionId", "x\tsharp")]
    [InlineData("Variables.CurrentValue + Variables.CurrentIndex", "5")]
    [InlineData("Variables.Name == \"bob\"", "true")]
    [InlineData("Variables.CurrentValue != 5", "false")]
    [InlineData("Variables.Name == 5", "false")]
    [InlineData("Input.Undeclared", "given")]
    public async Task Expression_is_typed_at_run_time(string script, string written)
    {
        await using var runtime = await TestRuntime.StartAsync();
        var input = new Dictionary<string, object?> { ["Guest"] = new { name = "Ada" }, ["Undeclared"] = "given" };
        await runtime.RunAsync(Writing(script), input);
        runtime.Lines.ShouldBe([written]);
    }

    [Theory]
    [InlineData("Variables.Name.GetType", "no member 'GetType'")]
    [InlineData("Variables.Beds[9]", "out of range")]
    [InlineData("Input.Long + Input.Long", "exceed 100000")]
    [InlineData("$\"{Input.Long,2}{Input.Long}\"", "exceed 100000")]
    public async Task Expression_that_fails_is_an_incident(string script, string reason)
    {
        await using var runtime = await TestRuntime.StartAsync();
        var run = await runtime.RunAsync(Writing(script), new Dictionary<string, object?> { ["Long"] = new string('x', 60_000) });
        var incidents = await runtime.Instances.IncidentsAsync(run.Id, cancellationToken: TestContext.Current.CancellationToken);
        incidents.ShouldHaveSingleItem().Message.ShouldContain(reason);
    }

    private static JsonObject Writing(string script)
    {
        var write = Activity("Elsa.WriteLine", "W", ("text", Input("CSharp", script)));
        var loop = Activity("Elsa.ForEach", "Each", ("items", Js("[5]")), ("body", write));
        return Definition("sharp", loop, variables: ["Name=bob", "Count:Int64=7", "Beds=[1,2,3]", "None"], inputs: ["Guest"]);
    }
}
