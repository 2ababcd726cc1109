using System.Text.Json.Nodes;
using Masterplan.Runtime.Json;
using static Masterplan.Runtime.Tests.Flow;

namespace Masterplan.Runtime.Tests.Expressions;

public sealed class ScriptVariablesTests
{
    private const string Noon = "DateTimeOffset=2026-03-04T12:00:00.1234567+02:00";

    [Theory]
    [InlineData("Object=[]", "variables.X.push('a'); getX().push('b'); getVariable('X').push('c')", """["a","b","c"]""")]
    [InlineData("""Object={"a":{"n":1},"b":2}""", "variables.X.a.n++; delete variables.X.b", """{"a":{"n":2}}""")]
    [InlineData("Object", "const list = []; setX(list); list.push(1)", "[1]")]
    [InlineData("Object", "(variables.X ??= []).push(1)", "[1]")]
    [InlineData("Object=[1]", "const old = variables.X; variables.X = 5; old.push(2)", "5")]
    [InlineData("Object", "variables.X = [new Set([1]), new Map([['a', 2]]), new Uint8Array(1)]", """[[1],{"a":2},[0]]""")]
    [InlineData("Object", "variables.X = [, NaN, new String('a'), { f() {}, u: undefined }]", """[null,null,"a",{}]""")]
    [InlineData("""Object={"b":1,"2":1}""", "variables.X.b", """{"b":1,"2":1}""")]
    [InlineData("Object=[0,9007199254740993,0.12345678901234567891]", "variables.X.shift()", "[9007199254740993,0.12345678901234567891]")]
    [InlineData("Int32[]=[2,1]", "variables.X.sort()", "[1,2]")]
    [InlineData("StringDictionary={}", "variables.X.City = 'Zürich'", """{"City":"Zürich"}""")]
    [InlineData("JsonArray=[]", "variables.X.push({ A: null })", """[{"A":null}]""")]
    [InlineData("ByteArray=AQ==", "variables.X.push(2)", "\"AQI=\"")]
    [InlineData("ByteArray", "variables.X = bytesFromString('ü')", "\"w7w=\"")]
    [InlineData("Int64", "variables.X = 2n ** 53n + 1n", "9007199254740993")]
    [InlineData("DateTime=2026-03-04T00:00:00Z", "variables.X.setUTCDate(5)", "\"2026-03-05T00:00:00Z\"")]
    [InlineData("DateOnly", "variables.X = new Date(0)", "\"1970-01-01\"")]
    public async Task A_change_is_kept(string variable, string script, string stored) =>
        (await RunAsync(variable, Script(script), Wait())).Stored.ShouldBe(stored);

    [Theory]
    [InlineData("String=007", "string", "007")]
    [InlineData("Boolean=false", "boolean", "false")]
    [InlineData("Byte=7", "number", "7")]
    [InlineData("Int16=-7", "number", "-7")]
    [InlineData("Int64=9223372036854775807", "number", "9223372036854775807")]
    [InlineData("Single=0.1", "number", "0.1")]
    [InlineData("Double=0.30000000000000004", "number", "0.30000000000000004")]
    [InlineData("Double=NaN", "number", "NaN")]
    [InlineData("Decimal=12345678901234567890.123456789", "number", "12345678901234567890.123456789")]
    [InlineData("Decimal=0.1234567890123456", "number", "0.1234567890123456")]
    [InlineData("Guid=0f8fad5b-d9cb-469f-a165-70867728950e", "string", "0f8fad5b-d9cb-469f-a165-70867728950e")]
    [InlineData("DateTime=2026-03-04T05:06:07", "object", "2026-03-04T05:06:07")]
    [InlineData(Noon, "object", "2026-03-04T12:00:00.1234567+02:00")]
    [InlineData("DateOnly=2026-03-04", "string", "2026-03-04")]
    [InlineData("TimeOnly=05:06:07", "string", "05:06:07")]
    [InlineData("TimeSpan=-1.02:03:04.5", "string", "-1.02:03:04.5000000")]
    [InlineData("Uri=https://example.org/a%20b", "string", "https://example.org/a%20b")]
    [InlineData("ByteArray=+/8=", "object", "+/8=")]
    [InlineData("""ObjectDictionary={"__proto__":[1]}""", "object", """{"__proto__":[1]}""")]
    [InlineData("""JsonElement={"A":1}""", "object", """{"A":1}""")]
    [InlineData("""JsonNode="a" """, "string", "a")]
    [InlineData("""JsonElement="a" """, "string", "a")]
    public async Task A_value_keeps_its_type_in_a_script_and_across_a_wait(string variable, string type, string text)
    {
        var show = Activity("Elsa.WriteLine", "Show", ("text", Var("X")));
        var move = Script("const x = variables.X; variables.X = x");
        var run = await RunAsync(variable, move, Wait(), WriteJs("Type", "typeof getX()"), show);
        run.Lines.ShouldBe([type, text]);
    }

    [Theory]
    [InlineData(Noon, "getX() instanceof Date && getX().getUTCHours() === 10 && getX() > new Date(0) && getX() - getX() === 0")]
    [InlineData(Noon, "getX().slice(0, 4) + getX().length === '202633' && `${getX()}` === '' + getX() && toJson(getX()).includes('+02')")]
    [InlineData(Noon, "return(getX()) /* < */ >'2026'===(new Date(0).toISOString()<getX())&&getX()===`${getX()}`")]
    [InlineData("""DateTime[]=["2026-03-04","2026-03-04"]""", "getX()[0] === getX()[1] && getX()[0].getUTCDate() === 4")]
    [InlineData("ByteArray=w7w=", "bytesToString(getX()) === 'ü' && stringFromBase64(getX()) === 'ü'")]
    public async Task Dates_and_bytes_also_work_as_their_text(string variable, string test) =>
        (await RunAsync(variable, WriteJs("Test", test))).Lines.ShouldBe(["true"]);

    [Fact]
    public async Task A_variable_that_a_script_creates_reaches_the_next_step()
    {
        var create = Script("variables.One = [1]; setVariable('Two', [2]); variables.Two.push(3)");
        var run = await RunAsync("Object", create, Wait(), WriteJs("Show", "[getVariable('One'), variables.Two]"));
        run.Lines.ShouldBe(["[[1],[2,3]]"]);
    }

    [Fact]
    public async Task An_input_changes_a_list_once_although_its_step_waits()
    {
        var wait = Activity("Elsa.Delay", "Wait", ("timeSpan", Js("variables.X.shift()")));
        (await RunAsync("""Object=["00:00:00.05","1s"]""", wait)).Stored.ShouldBe("""["1s"]""");
    }

    [Theory]
    [InlineData("variables.X.push('a')", "variable 'X' a value of the wrong type")]
    [InlineData("variables.X.push(variables.X)", "contains itself")]
    [InlineData("variables.X.push(2); throw 'no luck'", "no luck")]
    public async Task A_change_that_cannot_be_kept_fails_its_step(string script, string cause)
    {
        await using var runtime = await TestRuntime.StartAsync();
        var run = await runtime.RunAsync(Definition("bad", Sequence(Script(script)), ["X:Int32[]=[1]"]));

        var incidents = await runtime.Instances.IncidentsAsync(run.Id, cancellationToken: TestContext.Current.CancellationToken);
        incidents.ShouldHaveSingleItem().Message.ShouldContain(cause);
        RuntimeJson.Serialize(run.Variables["v-X"]).ShouldBe("[1]");
    }

    private static JsonObject Script(string script) => Activity("Elsa.RunJavaScript", "Script", ("script", Literal(script)));

    private static JsonObject Wait() => Delay("Wait", "00:00:00.001");

    private static async Task<(string Stored, string[] Lines)> RunAsync(string variable, params JsonObject[] steps)
    {
        await using var runtime = await TestRuntime.StartAsync();
        var run = await runtime.RunAsync(Definition("values", Sequence(steps), [$"X:{variable}"]));

        var incidents = await runtime.Instances.IncidentsAsync(run.Id, cancellationToken: TestContext.Current.CancellationToken);
        incidents.Select(incident => incident.Message).ShouldBeEmpty();
        return (RuntimeJson.Serialize(run.Variables["v-X"]), runtime.Lines);
    }
}
