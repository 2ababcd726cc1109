using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Masterplan.Host.Tests.Web;
using Masterplan.Operations.Workflows;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Previews;
using Masterplan.Server.Elsa.Definitions;
using Microsoft.Extensions.DependencyInjection;
using static Masterplan.Host.Tests.Server.Api.EndpointFlow;

namespace Masterplan.Host.Tests.Operations.Workflows;

public sealed class InputReferencesTests(SharedServer shared) : IClassFixture<SharedServer>
{
    private static readonly JsonSerializerOptions Relaxed = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private IEnumerable<(ActivityDescriptor Step, InputDescriptor Input)> TextInputs =>
        from step in shared.Server.Services.GetRequiredService<IActivityRegistry>().Descriptors
        from input in step.Inputs
        where input.IsWrapped && (input.Type == typeof(string) || input.Type == typeof(Uri) || input.Type == typeof(object))
        select (step, input);

    [Fact]
    public void Only_scripts_and_the_inputs_that_are_read_before_a_run_take_no_references() =>
        TextInputs.Where(one => InputReferences.UseOf(one.Step, one.Input) == ReferenceUse.None).Select(one => $"{one.Step.Name}.{one.Input.Name}").ShouldBe(
            [
                "RunJavaScript.Script", "RunCSharp.Script", "Complete.Outcomes", "SetOutput.OutputName",
                "Cron.CronExpression", "Cron.TimeZone", "HttpEndpoint.Path", "HttpEndpoint.Policy",
            ],
            ignoreOrder: true);

    /// <summary>The steps that expand their own references have tests of their own, such as AwkwardValuesTests.</summary>
    [Fact]
    public async Task Every_other_text_input_of_the_palette_gets_the_value_of_a_reference_without_a_warning()
    {
        var inputs = TextInputs.Where(one => InputReferences.UseOf(one.Step, one.Input) != ReferenceUse.None).ToList();
        var faults = new List<string>();
        foreach (var (kind, input) in inputs)
        {
            var step = StepOf(kind, input.JsonName, Literal("a-${output:Earlier.First}-${input:Text}"));
            var warnings = shared.Server.Services.GetRequiredService<VersionChecks>().Warnings(step.Root.AsObject()).Texts();
            faults.AddRange(warnings.Where(warning => warning.Contains("${")));

            var isEvaluatedFirst = InputReferences.UseOf(kind, input) == ReferenceUse.ByRuntime && input.AutoEvaluate && !input.IsSensitive;
            if (isEvaluatedFirst && (await TestAsync(step, "c")).Inputs.GetValueOrDefault(input.Name) is not "a-b-c")
                faults.Add($"{kind.Name}.{input.Name}");
        }

        inputs.Count.ShouldBeGreaterThan(300);
        faults.ShouldBeEmpty();
    }

    [Theory]
    [InlineData("Masterplan.WaitForNodesReady", "Nodes", "Literal", "${output:Earlier.Nodes}", "c", """["x","y"]""")]
    [InlineData("Masterplan.WaitForNodesReady", "Nodes", "Literal", "${input:Text}", "c", """["c"]""")]
    [InlineData("Masterplan.WaitForNodesReady", "Nodes", "Object", """["${input:Text}"]""", "c\", \"d", """["c\", \"d"]""")]
    [InlineData("Elsa.DispatchWorkflow", "Input", "Object", """{"Node": "${output:Earlier.Nodes.1}"}""", "c", """{"Node":"y"}""")]
    [InlineData("Elsa.PublishEvent", "Payload", "Literal", "${output:Earlier.Nodes}", "c", """["x","y"]""")]
    [InlineData("Masterplan.CordonNode", "Node", "Literal", "${input:Text} ${secret:a}", "${output:Earlier.First}", "\"${output:Earlier.First} ${secret:a}\"")]
    [InlineData("Masterplan.PlanCluster", "Spec", "Literal", "workers: {count: ${input:Text}}", "3", "\"workers: {count: 3}\"")]
    [InlineData("Masterplan.PlanCluster", "Spec", "Literal", "workers: {count: ${input:Text}}", "3}\nhooks: {", "takes only letters")]
    [InlineData("Masterplan.CordonNode", "Node", "Literal", "${output:Earlier.Nodes.2}", "c", "is a list with the items 0 to 1")]
    public async Task A_value_keeps_its_type_and_cannot_change_the_text_around_it(
        string type, string input, string syntax, string text, string value, string expected)
    {
        var kind = shared.Server.Services.GetRequiredService<IActivityRegistry>().Find(type)!;

        var tested = await TestAsync(StepOf(kind, kind.Inputs.Single(one => one.Name == input).JsonName, Input(syntax, text)), value);

        var shown = tested.Inputs.TryGetValue(input, out var found) ? JsonSerializer.Serialize(found, Relaxed) : tested.Error!;
        shown.ShouldContain(expected);
    }

    /// <summary>The other required inputs get scripts that yield nothing.</summary>
    private static JsonObject StepOf(ActivityDescriptor kind, string input, JsonObject value)
    {
        var step = Activity(kind.TypeName, "Step", [.. kind.Inputs.Where(one => one.IsRequired).Select(one => (one.JsonName, (JsonNode?)Input("JavaScript", "null")))]);
        step[input] = value;
        step["variable"] = new JsonObject { ["id"] = "Kept" };
        var document = JsonNode.Parse("""{"definitionId": "mine", "inputs": [{"name": "Text"}], "variables": [{"name": "Kept"}]}""")!;
        document["root"] = Activity("Elsa.Sequence", "Steps", ("activities", new JsonArray(Activity("Masterplan.ListNodes", "Earlier"), step)));
        return step;
    }

    private Task<TestedStep> TestAsync(JsonObject step, string text)
    {
        var outputs = new Dictionary<string, object?> { ["First"] = "b", ["Nodes"] = new List<object?> { "x", "y" } };
        var test = new StepTest(step)
        {
            Input = new Dictionary<string, object?> { ["Text"] = text },
            Outputs = new Dictionary<string, IReadOnlyDictionary<string, object?>> { ["Earlier"] = outputs },
        };
        return shared.Server.Services.GetRequiredService<IWorkflowPreviews>().TestAsync(test, new Idle(), TestContext.Current.CancellationToken);
    }

    private sealed class Idle : IStepVisitor
    {
        public Task VisitAsync(ActivityExecutionContext context, VisitedStep step) => Task.CompletedTask;

        public void Warn(string warning)
        {
        }

        public void GiveUp(VisitedStep step, string reason)
        {
        }

        public void Guess(VisitedStep step, string missingOutput)
        {
        }
    }
}
