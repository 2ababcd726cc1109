using System.Text.Json.Nodes;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using static Masterplan.Runtime.Tests.Flow;

namespace Masterplan.Runtime.Tests.Definitions;

public sealed class OutputReferencesTests
{
    private const string Pods = "return { items: [{ name: 'web', ready: false }], none: [], 'Content-Type': '${input:Who}' }";

    [Theory]
    [InlineData("${output:List.Result.items.0.name}", "web")]
    [InlineData("${output:Pods.result.items.0.ready}!", "false!")]
    [InlineData("${output:Find the pods.Result.items}", """[{"name":"web","ready":false}]""")]
    [InlineData("${output:Pods.Result.content-type}", "${input:Who}")]
    [InlineData("${output:1} ${output:0:5} ${output:-none} ${output.length}", "${output:1} ${output:0:5} ${output:-none} ${output.length}")]
    public async Task A_reference_gives_the_output_or_its_field(string text, string expected)
    {
        await using var runtime = await TestRuntime.StartAsync();

        await runtime.RunAsync(Saying(text));

        runtime.Lines.ShouldBe([expected]);
    }

    [Theory]
    [InlineData("${output:Pods.Result.items.1}", "'Result.items' is a list with the items 0 to 0.")]
    [InlineData("${output:Pods.Result.none.0.name}", "'Result.none' is an empty list.")]
    [InlineData("${output:Pods.Result.items.0.size}", "'Result.items.0' has no field 'size'.")]
    public async Task A_missing_field_fails_the_step_and_is_named(string text, string reason)
    {
        await using var runtime = await TestRuntime.StartAsync();

        var run = await runtime.RunAsync(Saying(text));

        var incidents = await runtime.Instances.IncidentsAsync(run.Id, cancellationToken: TestContext.Current.CancellationToken);
        incidents.ShouldHaveSingleItem().Message.ShouldBe($"{text} has no value in this run. {reason}");
    }

    [Theory]
    [InlineData("${output:Pod.Result}", "The workflow has no step 'Pod'. Earlier steps with outputs: Pods.")]
    [InlineData("${output:Pods.Objects}", "That step has no output 'Objects'. Its outputs: Result.")]
    [InlineData("${output:Later.Result}", "The step 'Later' does not run before this step.")]
    [InlineData("${output:Beside.Result}", "The step 'Beside' does not run before this step.")]
    [InlineData("${output:Twin.Result}", "Several steps are called 'Twin'. Use one of their names: Later, Beside.")]
    [InlineData("${output:Pods.Result..name}", "A field's name is empty.")]
    [InlineData("${output:Pods}", "is misspelt")]
    [InlineData("${outputs:Pods.Result}", "is misspelt")]
    [InlineData("${output:Pods.Result[0]}", "is misspelt")]
    public async Task A_wrong_reference_prevents_publishing(string text, string reason)
    {
        await using var runtime = await TestRuntime.StartAsync(works: false);

        var fault = runtime.Definitions.Validate(Saying(text).ToJsonString()).ShouldHaveSingleItem();

        fault.Path.ShouldBe("root.activities[1]");
        fault.Message.ShouldContain(reason);
    }

    [Fact]
    public async Task A_body_reads_its_loop_after_a_wait_and_other_outputs_are_not_kept()
    {
        await using var runtime = await TestRuntime.StartAsync(time: new FakeTimeProvider());
        var body = Sequence(Script("Unused", "return 1"), Delay("Wait", "00:01:00"), Write("Say", "${output:Each.CurrentValue}"));
        var definition = Definition("loop", Activity("Elsa.ForEach", "Each", ("items", Literal(new JsonArray(7))), ("body", body)));

        var run = await runtime.StartRunAsync(definition);
        await runtime.UntilSuspendedAsync(run);
        await runtime.PassAsync(TimeSpan.FromMinutes(1));
        await runtime.UntilAsync(() => Task.FromResult(runtime.Lines.Length > 0));

        runtime.Lines.ShouldBe(["7"]);
        var graph = runtime.Services.GetRequiredService<DefinitionReader>().Read(definition);
        graph.RecordsOutputs.ShouldBeFalse();
        graph.ReferredOutputs.ShouldHaveSingleItem().Output.ShouldBe("CurrentValue");
    }

    [Fact]
    public void Any_path_gives_a_value_or_a_reason()
    {
        var output = RuntimeJson.Deserialize<object>("""{"a": [{"a": [], "0": null}, "text", 1], "0": {"a": true}}""");
        string[] names = ["a", "A", "0", "1", "9", "-1", "", " ", "99999999999"];
        var random = new Random(1);
        for (var round = 0; round < 500; round++)
        {
            var path = OutputPath.Parse(string.Join('.', ["Step", "Output", .. random.GetItems(names, random.Next(5))]));

            var (value, reason) = path.Follow(output);

            (value is null).ShouldNotBe(reason is null, $"{path}");
            ValueReference.Alone($"{path}").ShouldNotBeNull().IsOutput.ShouldBeTrue();
        }
    }

    private static JsonObject Script(string id, string script, string? shown = null) =>
        Activity("Elsa.RunJavaScript", id, ("script", Literal(script)), ("metadata", new JsonObject { ["displayText"] = shown }));

    private static JsonObject Saying(string text)
    {
        var list = Script("List", Pods, "Find the pods");
        list["name"] = "Pods";
        JsonObject[] steps = [list, Write("Say", text), Script("Later", "return 1", "Twin"), Script("Beside", "return 2", "Twin")];
        return Definition("saying", Chart(steps, "List->Say", "Say->Later", "List->Beside"));
    }
}
