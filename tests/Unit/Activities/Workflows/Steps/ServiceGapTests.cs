using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Authoring;

namespace Masterplan.Activities.Tests.Workflows.Steps;

public sealed class ServiceGapTests
{
    [Theory]
    [InlineData(2)]
    [InlineData(4)]
    public async Task A_step_has_the_hold_when_it_may_stop_a_program_however_long_it_has_waited(int minutes)
    {
        await using var host = await TestHost.StartAsync();
        var wasHeld = false;
        host.Script.Acts = [Open, () => Progress.NotYet("A peer is away", TimeSpan.FromMinutes(minutes)), OpenAndLook];

        var run = await host.EndAsync(await host.RunAsync("Test.Probe"));

        run.SubStatus.ShouldBe(WorkflowSubStatus.Finished);
        wasHeld.ShouldBeTrue();

        Progress Open() => new ServiceGap(host.Script.Context).Open("A pod is being replaced");

        Progress OpenAndLook()
        {
            var gap = Open();
            wasHeld = SafePoint.IsLeft(host.Script.Context);
            return gap;
        }
    }
}
