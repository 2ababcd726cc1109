using System.Text.Json.Nodes;
using static Masterplan.Runtime.Tests.Flow;

namespace Masterplan.Runtime.Tests.Expressions;

public sealed class CSharpExpressionTests
{
    [Theory]
    [InlineData("return Variables.Total / 2;", "1")]
    [InlineData("Variable.Total > 2 && Inputs.Who != null ? \"many\" : \"few\"", "many")]
    [InlineData("return Input.Who.ToString().ToUpper().Substring(1);\n", "DA")]
    [InlineData("$\"{Variables.Total}{Variables.Total + 1} {{{Input.Who}}}{Variables.Empty}\"", "34 {Ada}")]
    [InlineData("'\"' + \"return Variables.Total; \\\"{1}\"", "\"return Variables.Total; \"{1}")]
    [InlineData("Variables.Empty?.ToString() ?? \"none\"", "none")]
    [InlineData("int.Parse(\"4\") * ((string)Input.Who).Length", "12")]
    public async Task Expression_reads_variables_and_inputs_with_their_types(string script, string written)
    {
        await using var runtime = await TestRuntime.StartAsync();
        await runtime.RunAsync(Writing(script), new Dictionary<string, object?> { ["Who"] = "Ada" });
        runtime.Lines.ShouldBe([written]);
    }

    [Theory]
    [InlineData("var x = 1; return x;", "'var'")]
    [InlineData("Variables.Missing", "Missing")]
    [InlineData("Variables.Total = 4", "writable")]
    [InlineData("System.IO.File.ReadAllText(\"/etc/passwd\")", "'System'")]
    [InlineData("Input.Who.GetType().Assembly.Location", "'Assembly' is not available")]
    [InlineData("$\"{Input.Who.GetType().Name}\"", "GetType()' is not available")]
    [InlineData("(object)typeof(string)", "Type' is not available")]
    [InlineData("new string('x', 1000000000)", "is not available")]
    [InlineData("\"x\".PadLeft(1000000000)", "PadLeft")]
    [InlineData("\"xx\".Replace(\"x\", \"xx\")", "Replace")]
    [InlineData("Variables.Total.ToString(\"D999999999\")", "ToString(System.String)")]
    [InlineData("$\"{Variables.Total:D999999999}\"", "expected")]
    [InlineData("$\"{string.Concat(\"+\")}\"", "contain no quotes")]
    public async Task Anything_else_is_refused_at_publishing(string script, string reason)
    {
        await using var runtime = await TestRuntime.StartAsync(works: false);
        runtime.Definitions.Validate(Writing(script).ToJsonString()).ShouldHaveSingleItem().Message.ShouldContain(reason);
    }

    [Theory]
    [InlineData("(", "", 100_000, "more than 500 characters")]
    [InlineData("(", "", 497, "expected")]
    [InlineData("", "?.Trim()", 60, "exceed 100000")]
    [InlineData("(", "??\"\")", 600, "more than 500 characters")]
    public async Task Expression_cannot_exhaust_the_parser(string before, string after, int times, string reason)
    {
        await using var runtime = await TestRuntime.StartAsync(works: false);
        var script = string.Concat([.. Enumerable.Repeat(before, times), "\"x\"", .. Enumerable.Repeat(after, times)]);
        runtime.Definitions.Validate(Writing(script).ToJsonString()).ShouldHaveSingleItem().Message.ShouldContain(reason);
    }

    [Theory]
    [InlineData("1 / (Variables.Total - 3)", "divide by zero")]
    [InlineData("(string)Input.Who + (string)Input.Who", "exceed 100000")]
    public async Task Expression_that_fails_is_an_incident(string script, string reason)
    {
        await using var runtime = await TestRuntime.StartAsync();
        var run = await runtime.RunAsync(Writing(script), new Dictionary<string, object?> { ["Who"] = new string('x', 60_000) });
        (await runtime.Instances.IncidentsAsync(run.Id, cancellationToken: TestContext.Current.CancellationToken)).ShouldHaveSingleItem().Message.ShouldContain(reason);
    }

    [Fact]
    public async Task Run_CSharp_returns_an_expression_and_refuses_statements()
    {
        static JsonObject Running(string script) =>
            Definition("run", Sequence(Activity("Elsa.RunCSharp", "S", ("script", Literal(script)), ("result", To("v-result")))), variables: ["result"]);
        await using var runtime = await TestRuntime.StartAsync();
        (await runtime.RunAsync(Running("return \"a\" + 1;"))).Variables["v-result"].ShouldBe("a1");
        runtime.Definitions.Validate(Running("while (true) { }").ToJsonString()).ShouldHaveSingleItem().Path.ShouldBe("root.activities[0].script.expression.value");
    }

    private static JsonObject Writing(string script) => Definition(
        "sharp", Sequence(Activity("Elsa.WriteLine", "W", ("text", Input("CSharp", script)))), variables: ["total:Int32=3", "Empty"], inputs: ["Who"]);
}
