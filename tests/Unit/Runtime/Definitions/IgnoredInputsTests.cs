using Masterplan.Runtime.Definitions;
using static Masterplan.Runtime.Tests.Flow;

namespace Masterplan.Runtime.Tests.Definitions;

public sealed class IgnoredInputsTests
{
    [Fact]
    public async Task An_input_that_the_activity_lacks_is_reported_with_its_path_and_the_workflow_still_runs()
    {
        await using var runtime = await TestRuntime.StartAsync();
        var write = Activity("Elsa.WriteLine", "W", ("text", Literal("hello")), ("txet", Js("1")), ("empty", Literal("")), ("plain", 1));
        var definition = Definition("typo", Sequence(Activity("Elsa.If", "If", ("condition", Literal(true)), ("then", write))));

        runtime.Definitions.Warnings(definition).Texts().ShouldBe(
            ["root.activities[0].then.txet: The step 'W' ignores 'txet', because Elsa.WriteLine has no such input. It has: text."]);
        await runtime.RunAsync(definition);
        runtime.Lines.ShouldBe(["hello"]);
    }
}
