using System.Text;
using System.Text.Json.Nodes;
using CsCheck;
using Masterplan.Runtime.Definitions;
using Masterplan.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Runtime.Tests.Definitions;

public sealed class DefinitionReaderTests
{
    private static readonly Gen<string> Texts = Gen.OneOf<string>(
        "a", "1", "1e999", " ", "\n", "\0", "\"", "'", "`", "\\", "é", "😀", "{", "}", "[", "]", "(", ")", "{{", "}}", "{%", "%}", "if ", "for ",
        "raw ", "end", "|", ":", ",", ".", "/", "?", "=>", "$", "new ", "List<", "[]", "String", """{"id":1,"id":2}""", """{"id":"\ud800"}""")
        .Array[0, 6].Select(parts => string.Concat(parts));

    private static readonly Gen<string> Syntaxes =
        Gen.OneOf<string>("Literal", "Object", "Variable", "Input", "JavaScript", "CSharp", "Liquid");

    private static readonly Gen<string> Types = Gen.OneOf<string>("String", "Object", "Int32", "TimeSpan", "JsonObject", "Uri", "String[]");

    private static readonly Gen<byte[]> Insertions = Gen.OneOf<byte[]>(
        Gen.Byte.Array[0, 3],
        Gen.OneOf<string>("\\ud800", "\\udc00", "\\u0000", "null", "[]", "{}", "\"", ",", "/*", "1e999").Select(text => Encoding.UTF8.GetBytes(text)));

    [Fact]
    public async Task A_definition_is_read_with_the_texts_that_it_was_written_with()
    {
        await using var runtime = await TestRuntime.StartAsync(works: false);
        var reader = runtime.Services.GetRequiredService<DefinitionReader>();
        await Texts.HoldsAsync(200, text =>
        {
            var json = Definition("Literal", text, "String");
            var document = DefinitionReader.Parse(json, "test");
            document.ToJsonString().ShouldBe(json);
            var workflow = reader.Read(document).Workflow;
            (workflow.Name, workflow.Variables.Single().Name).ShouldBe((text, "v" + text));
            return Task.CompletedTask;
        });
    }

    [Fact]
    public async Task Any_expression_is_read_or_refused_with_its_path()
    {
        await using var runtime = await TestRuntime.StartAsync(works: false);
        await Gen.Select(Syntaxes, Texts, Types, Definition).HoldsAsync(1_000, json => ReadOrRefuseAsync(runtime, json));
    }

    [Fact]
    public async Task Any_bytes_are_read_or_refused_with_a_path()
    {
        await using var runtime = await TestRuntime.StartAsync(works: false);
        var whole = Gen.Select(Syntaxes, Texts, Types, Definition).Select(json => Encoding.UTF8.GetBytes(json));
        await Gen.OneOf<byte[]>(Gen.Byte.Array[0, 40], whole.Damaged(Insertions)).Select(bytes => Encoding.UTF8.GetString(bytes))
            .HoldsAsync(2_000, json => ReadOrRefuseAsync(runtime, json));
    }

    [Theory]
    [InlineData("Literal", "[]", "")]
    [InlineData("JavaScript", "", "(")]
    [InlineData("JavaScript", "", "a=>")]
    [InlineData("CSharp", "", "(")]
    [InlineData("Liquid", "", "{% if a %}")]
    public async Task Deep_nesting_is_refused(string syntax, string afterType, string opening)
    {
        await using var runtime = await TestRuntime.StartAsync(works: false);
        var json = Definition(syntax, string.Concat(Enumerable.Repeat(opening, 50_000)), "String" + string.Concat(Enumerable.Repeat(afterType, 50_000)));
        runtime.Definitions.Validate(json).ShouldNotBeEmpty();
    }

    private static Task ReadOrRefuseAsync(TestRuntime runtime, string json)
    {
        runtime.Definitions.Validate(json).ShouldAllBe(fault => fault.Path.Length > 0 && fault.Message.Length > 0);
        return Task.CompletedTask;
    }

    private static string Definition(string syntax, string text, string type) => new JsonObject
    {
        ["definitionId"] = "test",
        ["name"] = text,
        ["variables"] = new JsonArray(new JsonObject { ["id"] = "v", ["name"] = "v" + text, ["typeName"] = type, ["value"] = text }),
        ["root"] = new JsonObject
        {
            ["id"] = "flow",
            ["type"] = "Elsa.Flowchart",
            ["activities"] = new JsonArray(new JsonObject
            {
                ["id"] = "write",
                ["type"] = "Elsa.WriteLine",
                ["text"] = new JsonObject { ["expression"] = new JsonObject { ["type"] = syntax, ["value"] = text } },
            }),
        },
    }.ToJsonString();
}
