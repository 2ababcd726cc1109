using System.Text.Json.Nodes;
using Masterplan.Server.Pages.Parts;
using Masterplan.Server.Pages.Runs;

namespace Masterplan.Host.Tests.Server.Pages.Runs;

public sealed class PictureStepTests
{
    /// <summary>Names in brackets are hidden, and those with a question mark are decisions. A row has its name and its column.</summary>
    [Theory]
    [InlineData("a>b b>c", "a 0, b 0, c 0")]
    [InlineData("c>d a>b b>c", "a 0, b 0, c 0, d 0")]
    [InlineData("a>b a>x b>c c>z x>z", "a 0, b 0, c 0, x 1, z 0")]
    [InlineData("(start)>a a>(fork) (fork)>b (fork)>c b>(join) c>(join) (join)>d", "a 0, b 0, c 1, d 0")]
    [InlineData("a>b a>c a>d b>z c>z d>z", "a 0, 3 steps in parallel 0, z 0")]
    [InlineData("a?>b a?>c a?>d b>z c>z d>z", "a? 0, b 0, c 1, d 2, z 0")]
    [InlineData("a?>b a?>z b>z", "a? 0, b 0, z 0")]
    [InlineData("s>a a>b? b?>a b?>z", "s 0, a 0, b? 0, z 0")]
    [InlineData("a>b b>a", "a 0, b 0")]
    public void Steps_are_in_reading_order_and_branches_have_columns(string connections, string expected) =>
        string.Join(", ", Arrange(connections).Select(step => $"{step.Name} {step.Rail.Column}")).ShouldBe(expected);

    [Fact]
    public void Every_line_that_leaves_a_row_arrives_in_the_next()
    {
        var rails = Arrange("a>b a>e a>z b>c b>d c>z d>f e>f f>z").Select(step => step.Rail).ToList();

        foreach (var (upper, lower) in rails.Zip(rails.Skip(1)))
        {
            lower.Above.ShouldBe(upper.Below);
            upper.Bends.Select(bend => bend.To).Distinct().ShouldBe(upper.Below, ignoreOrder: true);
        }

        rails[^1].Below.ShouldBeEmpty();
    }

    private static IReadOnlyList<PictureStep> Arrange(string connections)
    {
        var links = connections.Split(' ').Select(link => link.Split('>')).ToList();
        var ids = links.SelectMany(ends => ends).Distinct();
        var flowchart = new JsonObject
        {
            ["activities"] = new JsonArray([.. ids.Select(id => new JsonObject { ["id"] = id, ["type"] = "Any" })]),
            ["connections"] = new JsonArray([.. links.Select(ends => new JsonObject { ["source"] = End(ends[0]), ["target"] = End(ends[1]) })]),
        };
        var graph = StepGraph.Of(flowchart, (activity, _) => StepGraph.IdOf(activity).StartsWith('('));
        return PictureStep.Arrange([.. graph.Steps.Select(StepGraph.IdOf).Select(Step)], graph.Next);

        static JsonObject End(string id) => new() { ["activity"] = id };

        static PictureStep Step(string id) => new(id, id, Status.Good("done")) { Kind = id.EndsWith('?') ? StepKind.Decision : StepKind.Work };
    }
}
