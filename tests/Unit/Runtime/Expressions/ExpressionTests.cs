using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Definitions.Expressions;
using static Masterplan.Runtime.Tests.Flow;

namespace Masterplan.Runtime.Tests.Expressions;

public sealed class ExpressionTests
{
    [Theory]
    [InlineData("getTotal() + 1", "4")]
    [InlineData("setTotal(9); getTotal()", "9")]
    [InlineData("variables.Total = 5; variables.Total", "5")]
    [InlineData("setVariable('Total', 6); getVariable('Total')", "6")]
    [InlineData("getInput('Who') + input.Who + getWho()", "AdaAdaAda")]
    [InlineData("toJson({ a: [1, 'x'] })", "{\"a\":[1,\"x\"]}")]
    [InlineData("getOutputFrom('First')", "42")]
    [InlineData("getResultFromFirst()", "42")]
    [InlineData("'is '+getResultFromFirst()", "is 42")]
    [InlineData("0;\ngetOutputFrom('First')", "42")]
    [InlineData("getResultFromFirst ()", "42")]
    [InlineData("isNullOrWhiteSpace(' ')", "true")]
    [InlineData("stringFromBase64(stringToBase64('Grüezi'))", "Grüezi")]
    [InlineData("newGuid().length", "36")]
    [InlineData("newShortGuid().length", "22")]
    [InlineData("getGuidString().length + getShortGuid().length", "58")]
    [InlineData("parseGuid('{0F8FAD5B-D9CB-469F-A165-70867728950E}')", "0f8fad5b-d9cb-469f-a165-70867728950e")]
    [InlineData("bytesFromString('ü').join() + bytesToString([195, 188])", "195,188ü")]
    [InlineData("bytesFromBase64('w7w=').join() + bytesToBase64([195, 188])", "195,188w7w=")]
    [InlineData("getLastResult()", "42")]
    [InlineData("getCorrelationId() === null", "true")]
    [InlineData("typeof System + typeof importNamespace", "undefinedundefined")]
    [InlineData("[typeof fetch, typeof XMLHttpRequest, typeof require, typeof process, typeof getInput.GetType, typeof getWho().GetType].every(type => type === 'undefined')", "true")]
    public async Task Script_sees_the_workflow(string script, string written)
    {
        var probes = new Probes();
        await using var runtime = await TestRuntime.StartAsync(configure: services => Microsoft.Extensions.DependencyInjection.ServiceCollectionServiceExtensions.AddSingleton(services, probes));
        var run = await runtime.RunAsync(
            Definition("script", Sequence(Activity("Test.Probe", "First", ("value", Literal(42))), WriteJs("W", script)), variables: ["Total:Int32=3"], inputs: ["Who"]),
            new Dictionary<string, object?> { ["Who"] = "Ada" });

        run.SubStatus.ShouldBe(WorkflowSubStatus.Finished);
        runtime.Lines.ShouldBe([written]);
    }

    [Theory]
    [InlineData("ask for name", "getResultFromAskForName()")]
    [InlineData("ask_for-name", "getResultFromAskForName()")]
    [InlineData("ReadFromDisk", "getResultFromReadFromDisk()")]
    public async Task Function_for_an_output_has_the_name_of_its_activity_in_Pascal_case(string name, string script)
    {
        await using var runtime = await TestRuntime.StartAsync();
        var source = Activity("Elsa.RunJavaScript", "S", ("name", name), ("script", Literal("7")));
        await runtime.RunAsync(Definition("named", Sequence(source, WriteJs("W", script))));
        runtime.Lines.ShouldBe(["7"]);
    }

    [Theory]
    [InlineData("for (;;) {}", "more statements than allowed")]
    [InlineData("for (;;) {}", "ran longer than allowed", true)]
    [InlineData("let a = []; for (;;) a.push('x'.repeat(1000))", "more memory than allowed")]
    [InlineData("const f = () => f() + 1; f()", "exceeded the recursion limit")]
    [InlineData("let a = []; for (let i = 0; i < 100000; i++) a = [a]; a", "nested deeper than")]
    [InlineData("'x'.repeat(500000000)", "exceeds the memory limit")]
    [InlineData("'x'.padEnd(500000000)", "exceeds the memory limit")]
    [InlineData("bytesToString([256])", "numbers from 0 to 255")]
    [InlineData("nothing.at.all", "nothing is not defined")]
    public async Task Script_without_bounds_is_stopped_and_becomes_an_incident(string script, string reason, bool hasNoTime = false)
    {
        await using var runtime = await TestRuntime.StartAsync(options: options => hasNoTime ? options with { ScriptTimeout = TimeSpan.FromTicks(1) } : options);
        var run = await runtime.RunAsync(Definition("bad", Sequence(WriteJs("W", script))));
        var incident = (await runtime.Instances.IncidentsAsync(run.Id, cancellationToken: TestContext.Current.CancellationToken)).ShouldHaveSingleItem();
        incident.Message.ShouldContain(reason);
    }

    [Fact]
    public void Liquid_that_would_take_long_to_parse_is_refused()
    {
        static string Nested(int depth) => string.Concat(Enumerable.Repeat("{% if true %}", depth)) + string.Concat(Enumerable.Repeat("{%- endif -%}", depth));
        LiquidTemplate.SyntaxError(Nested(50)).ShouldBeNull();
        LiquidTemplate.SyntaxError(string.Concat(Enumerable.Repeat(Nested(1), 1000))).ShouldBeNull();
        LiquidTemplate.SyntaxError(Nested(8000)).ShouldNotBeNull().ShouldContain("nested deeper than 100 levels");
    }

    [Fact]
    public async Task Values_are_the_same_before_and_after_a_restart()
    {
        await using var runtime = await TestRuntime.StartAsync();
        await runtime.RunAsync(Definition(
            "values",
            Sequence(
                Set("S", "x", "({ whole: 3, part: 2.5, list: [1, null, 'two'], nested: { flag: true } })"), WriteJs("Before", "toJson(getX())"), Delay("D", "00:00:00.001"),
                WriteJs("After", "toJson(getX())")),
            variables: ["x:Object"]));

        runtime.Lines.ShouldBe(["""{"whole":3,"part":2.5,"list":[1,null,"two"],"nested":{"flag":true}}""", """{"whole":3,"part":2.5,"list":[1,null,"two"],"nested":{"flag":true}}"""]);
    }
}
