using Masterplan.Runtime.Definitions;
using static Masterplan.Runtime.Tests.Flow;

namespace Masterplan.Runtime.Tests.Definitions;

public sealed class UnreachableStepsTests
{
    [Theory]
    [InlineData("", "A->B", "B->C")]
    [InlineData("C", "A->B")]
    [InlineData("B,C", "B->C")]
    [InlineData("B,C", "B->C", "C->B")]
    public void Steps_without_a_way_from_the_start_are_named(string expected, params string[] lines) =>
        UnreachableSteps.Find(Definition("chart", Chart([Write("A", "1"), Write("B", "2"), Write("C", "3")], lines))).ShouldBe(expected.Split(',', StringSplitOptions.RemoveEmptyEntries));

    [Fact]
    public void A_chart_within_a_step_counts_too() =>
        UnreachableSteps.Find(Definition("outer", Chart([Activity("Elsa.ForEach", "Each", ("body", Chart([Write("A", "1"), Write("B", "2")])))]))).ShouldBe(["B"]);
}
