using Masterplan.Runtime.Definitions;
using Microsoft.Extensions.DependencyInjection;
using static Masterplan.Runtime.Tests.Flow;

namespace Masterplan.Runtime.Tests.Definitions;

public sealed class TriggerSwitchTests
{
    [Fact]
    public async Task Only_the_fault_of_an_unreachable_trigger_names_the_switch()
    {
        await using var runtime = await TestRuntime.StartAsync(works: false);
        var evening = Activity("Elsa.Cron", "Evening", ("cronExpression", Literal("0 19 * * *")));
        var chart = Chart([Activity("Elsa.Start", "Start"), evening, Write("Say", "late")], "Evening->Say");

        var faults = UnreachableSteps.Faults(Definition("hours", chart), runtime.Services.GetRequiredService<IActivityRegistry>());

        faults.Select(fault => fault.Reason).ShouldBe(
        [
            "No run can reach the step 'Evening': no line leads to it from the start. "
                + "To let it start the workflow, switch on 'Trigger workflow' in its tab 'Common'.",
            "No run can reach the step 'Say': no line leads to it from the start. Connect it, or delete it.",
        ]);
    }
}
