using System.Text.Json.Nodes;
using static Masterplan.Runtime.Tests.Flow;

namespace Masterplan.Runtime.Tests.Execution;

public sealed class LogPersistenceTests
{
    private const string Exclude = """{"evaluationMode":"Strategy","strategyType":"Elsa.Workflows.LogPersistence.Strategies.Exclude, Elsa.Workflows.Core","expression":null}""";
    private const string Include = """{"evaluationMode":"Strategy","strategyType":"Elsa.Workflows.LogPersistence.Strategies.Include, Elsa.Workflows.Core","expression":null}""";

    [Theory]
    [InlineData(null, null, true)]
    [InlineData(null, """{"inputs":{"text":""" + Exclude + "}}", false)]
    [InlineData(null, """{"default":""" + Exclude + "}", false)]
    [InlineData("""{"default":""" + Exclude + "}", null, false)]
    [InlineData("""{"default":""" + Exclude + "}", """{"inputs":{"text":""" + Include + "}}", true)]
    [InlineData(null, """{"inputs":{"Text":"Exclude"}}""", false)]
    public async Task Inputs_that_are_not_to_be_kept_are_not(string? workflow, string? activity, bool isKept)
    {
        await using var runtime = await TestRuntime.StartAsync();
        var step = Activity("Elsa.WriteLine", "W", ("text", Literal("told once")));
        if (activity is not null)
            step["customProperties"] = new JsonObject { ["logPersistenceConfig"] = JsonNode.Parse(activity) };
        var definition = Definition("quiet", Sequence(step));
        if (workflow is not null)
            definition["customProperties"] = new JsonObject { ["logPersistenceConfig"] = JsonNode.Parse(workflow) };
        var run = await runtime.RunAsync(definition);
        runtime.Lines.ShouldBe(["told once"]);
        var execution = (await runtime.Instances.ExecutionsAsync(run.Id, cancellationToken: TestContext.Current.CancellationToken)).Single(record => record.ActivityId == "W");
        (execution.Inputs?.Contains("told once", StringComparison.Ordinal) == true).ShouldBe(isKept);
    }
}
