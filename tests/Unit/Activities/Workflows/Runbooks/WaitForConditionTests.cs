using System.Text.Json.Nodes;
using Masterplan.Activities.Workflows.Runbooks;

namespace Masterplan.Activities.Tests.Workflows.Runbooks;

public sealed class WaitForConditionTests
{
    private const string Live = """
        {"kind": "Certificate", "metadata": {"generation": 2}, "status": {"phase": "Bound", "conditions": [
          {"type": "Ready", "status": "True"}, {"type": "Full", "status": "False"},
          {"type": "Issued", "status": "True", "observedGeneration": 1}]}}
        """;

    [Theory]
    [InlineData("ready", true)]
    [InlineData("Full", false)]
    [InlineData("Full = false", true)]
    [InlineData("Issued", false)]
    [InlineData("Missing=False", false)]
    [InlineData(".status.phase=Bound", true)]
    [InlineData(".status.phase.more=Bound", false)]
    public void Only_a_current_and_reported_condition_is_met(string condition, bool isMet) =>
        (WaitForCondition.ObstacleOf(JsonNode.Parse(Live)!.AsObject(), condition) is null).ShouldBe(isMet);
}
