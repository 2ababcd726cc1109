using System.Text.Json;
using System.Text.Json.Nodes;
using Masterplan.Host.Tests.Web;
using Masterplan.Operations.Workflows;
using Masterplan.Runtime.Definitions;
using Masterplan.Server.Elsa.Definitions;
using Masterplan.Server.Elsa.Definitions.Files;
using Masterplan.Server.Elsa.Definitions.Shipped;
using Masterplan.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Host.Tests.Server.Elsa.Definitions.Shipped;

public sealed class WorkflowMergeTests(SharedServer shared) : IClassFixture<SharedServer>
{
    private IActivityRegistry Registry => shared.Server.Services.GetRequiredService<IActivityRegistry>();

    [Theory]
    [InlineData("a b=1 c d", "a b d", "a b=1 d")]
    [InlineData("a x b c d", "a b=2 c y d", "a x b=2 c y d")]
    [InlineData("a b=1 d", "a b=1 d", "a b=1 d")]
    [InlineData("a c d", "a b#why c d#why", "a c d#why")]
    [InlineData("a#mine b c d", "a#why b c d", "a#mine b c d")]
    [InlineData("a box:b,x c d", "a b=2 c d", "a box:b=2,x c d")]
    [InlineData("a b c d $mine", "a b c d $new", "a b c d $new $mine")]
    public void Changes_of_different_things_are_merged(string yours, string shipped, string expected)
    {
        var merge = Merge("a b c d", yours, shipped);

        merge.Conflicts.ShouldBeEmpty();
        Text(merge.Document).ShouldBe(Text(Draw(expected)));
    }

    [Theory]
    [InlineData("a b c", "a b=1 c", "a b=2 c", "Step 'b': You set 'text' to JavaScript: 1, and the release to JavaScript: 2.")]
    [InlineData("a b c", "a b=1 c", "a c", "Step 'b': You changed it, and the release removed it.")]
    [InlineData("a b c", "a c", "a b=2 c", "Step 'b': You removed it, and the release changed it.")]
    [InlineData("a b", "a x b", "a y b", "Step 'a': You connected 'Done' to 'x', and the release to 'y'.")]
    [InlineData("a", "a x", "a y", "Step 'a': You connected")]
    [InlineData("a b c", "a b x c", "a c", "Step 'b': You connected 'Done' to 'x', and the release to nothing.")]
    [InlineData("a b", "a b x", "a", "Step 'x': It is connected to 'b', which the other version removed.")]
    [InlineData("a", "a x=1", "a x=2", "Step 'x': You and the release added it")]
    [InlineData("s:a,b", "s:a,x,b", "s:a,y,b", "Step 'a': You and the release changed its neighbours.")]
    [InlineData("s:a t:b u:c,d", "s:a,d t:b u:c", "s:a t:b,d u:c", "Step 'd': The two versions leave it no single place.")]
    [InlineData("a $old", "a=variables.old $old", "a", "Step 'a': It uses the variable 'old'")]
    [InlineData("a b c", "a b c=getOutputFrom('b')", "a c", "Step 'c': It uses the step 'b'")]
    public void A_conflict_names_its_step(string basis, string yours, string shipped, string expected)
    {
        var conflict = Merge(basis, yours, shipped).Conflicts.ShouldHaveSingleItem();

        $"{conflict.Title}: {conflict.Reason}".ShouldStartWith(expected);
    }

    [Theory]
    [InlineData("", " ")]
    [InlineData("box:", ",")]
    public void Random_edits_merge_if_they_are_apart_and_are_never_lost(string container, string separator)
    {
        var random = new Random(88);
        for (var round = 0; round < 40; round++)
        {
            var (left, right, rival) = (Edit("abc", "x"), Edit("def", "y"), Edit("abc", "y"));
            var (basis, yours) = (Of("a b c", "d e f"), Of(left, "d e f"));

            var apart = Merge(basis, yours, Of("a b c", right));
            apart.Conflicts.ShouldBeEmpty($"{left} | {right}");
            Text(apart.Document).ShouldBe(Text(Draw(Of(left, right))));

            var (close, mirrored) = (Merge(basis, yours, Of(rival, "d e f")), Merge(basis, Of(rival, "d e f"), yours));
            (close.Conflicts.Count > 0).ShouldBe(mirrored.Conflicts.Count > 0, $"{left} | {rival}");
            var edits = $"{left} {rival}".Split(' ').Where(word => word.Length > 1 && close.Conflicts.Count == 0);
            edits.ShouldAllBe(word => close.Document.ToJsonString(null).Contains($"\"{word.Substring(word.Length - 2)}\""));
        }

        string Of(string left, string right) =>
            container + string.Join(separator, $"s {left} m {right} z".Split(' ', StringSplitOptions.RemoveEmptyEntries));

        string Edit(string steps, string mark) => string.Join(' ', steps.Select(step => random.Next(6) switch
        {
            0 => "",
            1 => $"{step}={mark}{step}",
            2 => $"{mark}{step} {step}",
            _ => $"{step}",
        }));
    }

    [Theory]
    [Trait("Length", "long")]
    [InlineData("a1644880")]
    [InlineData("4d4f975d")]
    [InlineData("daf683ad")]
    [InlineData("5ae7fb0b")]
    [InlineData("f4f63ef7")]
    [InlineData("0df2f648")]
    public void A_released_workflow_keeps_a_setting_and_a_new_step_and_nothing_that_Studio_has_added(string release)
    {
        foreach (var old in Release.ReadFolder(Repository.PathOf("tests", "Released", "Workflows", release)))
        {
            if (Release.OfProgram().Find(old.Id) is not { } shipped)
                continue;
            var (yours, expected) = (old.Document, shipped.Document);
            ActivityCompletion.Complete(yours["root"]!.AsObject(), Registry);
            DefinitionNodes.All(yours["root"]).ToList().ForEach(step => InputDefaults.Fill(step, Registry));
            var pairs = DefinitionNodes.All(yours["root"]).Join(DefinitionNodes.All(expected["root"]), KeyOf, KeyOf, (a, b) => new[] { a, b });
            foreach (var step in pairs.FirstOrDefault(pair => pair[0].ContainsKey("jitter")) ?? [])
                step["jitter"] = JsonNode.Parse("""{"expression": {"type": "Literal", "value": 0.37}}""");
            InsertAtCommonConnection(yours, expected);

            var merge = WorkflowMerge.Of(new(old.Document, yours, shipped.Document), Registry);

            merge.Conflicts.ShouldBeEmpty(old.Id);
            Text(merge.Document).ShouldBe(Text(expected), old.Id);
        }

        static string KeyOf(JsonObject step) => $"{step["id"]} {step["type"]}";
    }

    [Fact]
    public void A_step_moves_down_if_the_release_has_taken_its_place()
    {
        var (yours, shipped) = (Draw("a x b"), Draw("a b"));
        foreach (var document in new[] { yours, shipped })
            document["root"]!["activities"]![1]!["metadata"]!["designer"] = JsonNode.Parse("""{"position": {"x": 5, "y": 5}}""");

        var merged = WorkflowMerge.Of(new(Draw("a b"), yours, shipped), Registry).Document;

        merged["root"]!["activities"]!.AsArray().Select(step => $"{step!["metadata"]!["designer"]?["position"]!["y"]}").ShouldBe(["", "5", "75"]);
    }

    /// <summary>A chain of steps. "a=1" has a text, "a#why" a description, "s:a,b" is a sequence, and "$v" a variable.</summary>
    internal static JsonObject Draw(string drawing, string id = "flow")
    {
        var words = drawing.Split(' ').ToLookup(word => word.StartsWith('$'));
        var steps = words[false].Select(Step).ToList();
        var connections = steps.Zip(steps.Skip(1), (from, to) => new { source = from["id"], target = to["id"] });
        return JsonSerializer.SerializeToNode(new
        {
            definitionId = id,
            variables = words[true].Select(word => new { id = word[1..], name = word[1..], typeName = "String" }),
            root = new { id = "Flow", type = "Elsa.Flowchart", activities = steps, connections },
        })!.AsObject();
    }

    private static void InsertAtCommonConnection(JsonObject one, JsonObject other)
    {
        var common = OnlyExits(one).Join(OnlyExits(other), line => $"{line}", line => $"{line}", (a, b) => new[] { a, b });
        foreach (var line in common.FirstOrDefault() ?? [])
        {
            var chart = line.Root["root"]!;
            chart["activities"]!.AsArray().Add((JsonNode)Step("Mine"));
            chart["connections"]!.AsArray().Add(JsonNode.Parse($$"""{"source": {"activity": "Mine"}, "target": {{line["target"]}} }"""));
            line["target"]!["activity"] = "Mine";
        }

        static IEnumerable<JsonObject> OnlyExits(JsonObject document) =>
            from line in FlatWorkflow.Items(document["root"]!["connections"])
            group line by WorkflowOutline.End(line["source"]) into exits
            where exits.Count() == 1
            select exits.Single();
    }

    private static JsonObject Step(string word)
    {
        var id = word.Split(':', '=', '#')[0];
        var metadata = new JsonObject { ["displayText"] = id, ["description"] = word.Split('#').ElementAtOrDefault(1) };
        var step = new JsonObject { ["id"] = id, ["type"] = "Elsa.WriteLine", ["metadata"] = metadata };
        if (word.Split(':') is [_, var inner])
            (step["type"], step["activities"]) = ("Elsa.Sequence", new JsonArray([.. inner.Split(',').Select(Step)]));
        else
            step["text"] = JsonSerializer.SerializeToNode(new { expression = new { type = "JavaScript", value = $"{word}=0".Split('=')[1] } });
        return step;
    }

    private WorkflowMerge Merge(string basis, string yours, string shipped) =>
        WorkflowMerge.Of(new(Draw(basis), Draw(yours), Draw(shipped)), Registry);

    private string Text(JsonObject document) => new StableForm(Registry).Of(document);
}
