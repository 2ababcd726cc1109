using System.Text.Json.Nodes;
using Masterplan.Activities.Safeguards.Frames;
using Masterplan.Tests.Support;

namespace Masterplan.Activities.Tests.Safeguards.Frames;

public sealed class SafeguardRulesTests
{
    private static IEnumerable<JsonObject> Shipped =>
        Repository.Workflows.Select(path => JsonNode.Parse(File.ReadAllText(path))!.AsObject());

    [Fact]
    public void Shipped_workflows_draw_at_most_25_guards()
    {
        string[] guards =
        [
            "AcquireDisruptionLock", "ReleaseDisruptionLock", "NoteBaseline", "PassGate",
            "SpreadAddOns", "CopyBackups", "WaitForControlPlane",
        ];
        var types =
            from workflow in Shipped
            from step in workflow["root"]!["activities"]!.AsArray()
            select $"{step["type"]}".Split('.')[^1];

        types.Count(guards.Contains).ShouldBeInRange(1, 25);
    }

    [Fact]
    public void A_copy_has_the_frames_of_its_original_and_an_original_cannot_lose_them()
    {
        var framed = Shipped.Where(workflow => SafeguardRules.FramesOf(workflow).Any()).ToList();
        framed.Count.ShouldBe(SafeguardRules.Turns.Keys.Union(SafeguardRules.Operations.Keys).Count());

        foreach (var original in framed)
        {
            var frames = FramesOf(original);
            var copy = original.DeepClone().AsObject();
            copy["definitionId"] = "copy";
            original["customProperties"]!["safeguardsOf"] = "nothing";

            FramesOf(copy).ShouldBe(frames);
            FramesOf(original).ShouldBe(frames);
        }
    }

    private static List<string> FramesOf(JsonObject workflow) =>
        [.. SafeguardRules.FramesOf(workflow).Select(frame => $"{frame.Id} {frame.Around}")];
}
