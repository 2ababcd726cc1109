using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Masterplan.Rehearsals.Harness;
using Masterplan.Tests.Support;
using static Masterplan.Scenarios.Runbooks.Runbook;

namespace Masterplan.Scenarios.Runbooks;

public sealed class ScriptExamplesTests
{
    [Fact]
    public async Task Each_script_of_the_manual_has_the_value_that_it_shows()
    {
        var page = await File.ReadAllTextAsync(Repository.PathOf("docs/tasks/scripts.md"));
        var examples = Regex.Matches(page, @"(?s)```json\n(.*?)\n```\n```js\n(.*?)\n```\n```text\n(.*?)\n```");
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await PublishAsync(stage, [.. examples.Select(example => StepsOf(example.Groups[1].Value, example.Groups[2].Value))]);

        var run = (await stage.RunAsync(Run)).ShouldSucceed().Run;

        var steps = (await stage.RunAsync("runs", "show", run)).Summary.Json.GetProperty("steps").EnumerateArray();
        var values = steps.Where(step => $"{step.GetProperty("name")}" == "Write Line").Select(step => $"{step.GetProperty("output")}");
        values.ShouldBe(examples.Select(example => example.Groups[3].Value));
        examples.Count.ShouldBe(Regex.Count(page, "```js\n"));
    }

    private static JsonObject StepsOf(string variables, string script)
    {
        var sequence = Step("Elsa.Sequence");
        var declared = JsonNode.Parse(variables)!.AsObject().Select(one => new { name = one.Key, typeName = "Object" });
        sequence["variables"] = JsonSerializer.SerializeToNode(declared);
        sequence["activities"] = new JsonArray(
            Step("Elsa.RunJavaScript", new { script = $"Object.assign(variables, {variables}); return null;" }),
            Step("Elsa.RunJavaScript", new { script }),
            Step("Elsa.WriteLine", new { text = "=getLastResult()" }));
        return sequence;
    }
}
