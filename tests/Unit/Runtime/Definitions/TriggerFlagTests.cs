using System.Text.Json.Nodes;
using Masterplan.Runtime.Definitions;
using static Masterplan.Runtime.Tests.Flow;

namespace Masterplan.Runtime.Tests.Definitions;

public sealed class TriggerFlagTests
{
    public static TheoryData<string, string, bool> Spellings => new()
    {
        { "customProperties", """{"canStartWorkflow": true}""", true },
        { "customProperties", """{"CanStartWorkflow": true}""", true },
        { "customProperties", """{"CanStartWorkflow": true, "canStartWorkflow": false}""", false },
        { "canStartWorkflow", "true", true },
    };

    [Theory]
    [MemberData(nameof(Spellings))]
    public async Task Each_spelling_makes_a_trigger(string member, string value, bool isSet)
    {
        await using var runtime = await TestRuntime.StartAsync(works: false);
        var trigger = Event("E", "Go");
        trigger[member] = JsonNode.Parse(value);
        var definition = Definition("flag", Chart([Activity("Elsa.Start", "S"), trigger]));
        await runtime.Definitions.ImportAsync(definition.ToJsonString(), TestContext.Current.CancellationToken);

        var started = await runtime.Runtime.PublishEventAsync("Go", cancellationToken: TestContext.Current.CancellationToken);

        started.ShouldBe(isSet ? 1 : 0);
        UnreachableSteps.Find(definition).ShouldBe(isSet ? [] : ["E"]);
    }

    [Theory]
    [MemberData(nameof(Spellings))]
    public void Studio_gets_one_spelling(string member, string value, bool isSet)
    {
        var step = new JsonObject { [member] = JsonNode.Parse(value) };

        TriggerFlag.Normalize(step);

        var expected = new JsonObject { ["customProperties"] = new JsonObject { ["canStartWorkflow"] = isSet } };
        step.ToJsonString().ShouldBe(expected.ToJsonString());
    }
}
