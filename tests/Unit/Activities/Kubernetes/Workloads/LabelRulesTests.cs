using Masterplan.Activities.Kubernetes.Workloads;

namespace Masterplan.Activities.Tests.Kubernetes.Workloads;

public sealed class LabelRulesTests
{
    [Theory]
    [InlineData("10", "Gt", true)]
    [InlineData("4", "Gt", false)]
    [InlineData("3", "Lt", true)]
    [InlineData("10", "Lt", false)]
    [InlineData("many", "Gt", false)]
    [InlineData(null, "Lt", false)]
    public void A_label_is_compared_as_a_whole_number(string? value, string operation, bool holds) =>
        LabelRules.Holds(value, operation, ["4"]).ShouldBe(holds);
}
