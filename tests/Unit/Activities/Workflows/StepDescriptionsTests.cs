using System.Text.Json.Nodes;
using Masterplan.Tests.Support;

namespace Masterplan.Activities.Tests.Workflows;

public sealed class StepDescriptionsTests
{
    [Theory]
    [InlineData("workflows")]
    [InlineData("runbooks")]
    public void Every_shipped_step_has_a_sentence(string folder)
    {
        var files = Directory.GetFiles(Repository.PathOf(folder), "*.json", SearchOption.AllDirectories);

        files.ShouldNotBeEmpty();
        files.SelectMany(StepsWithoutSentence).ShouldBeEmpty("Say in metadata.description why the step is at its place.");
    }

    private static IEnumerable<string> StepsWithoutSentence(string file)
    {
        var steps = Objects(JsonNode.Parse(File.ReadAllText(file))!["root"]).Where(IsStep).ToList();
        steps.ShouldNotBeEmpty(file);
        return steps.Where(step => !HasSentence(step)).Select(step => $"{Path.GetFileName(file)}: {step["id"]}");
    }

    private static bool IsStep(JsonObject node) => node.ContainsKey("id") && (string?)node["type"] is not (null or "Elsa.Flowchart");

    private static bool HasSentence(JsonObject step) => (string?)step["metadata"]?["description"] is [_, .., '.'];

    private static IEnumerable<JsonObject> Objects(JsonNode? node) => node switch
    {
        JsonObject found => found.SelectMany(member => Objects(member.Value)).Prepend(found),
        JsonArray items => items.SelectMany(Objects),
        _ => [],
    };
}
