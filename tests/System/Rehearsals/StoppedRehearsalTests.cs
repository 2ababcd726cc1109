using Masterplan.Rehearsals.Harness;

namespace Masterplan.Rehearsals;

public sealed class StoppedRehearsalTests
{
    private const string Hint = "The rehearsal is stopped";

    [Fact]
    [Trait("Length", "long")]
    public async Task Status_names_a_stopped_rehearsal_as_the_cause_of_an_unreachable_cluster()
    {
        await using var stage = Stage.OfProcesses();
        await stage.BootstrapAsync();
        (await stage.RunAsync("status", "demo")).Errors.ShouldNotContain(Hint);

        (await stage.RunAsync("rehearsal", "stop")).ShouldSucceed();

        (await stage.RunAsync("status", "demo")).Errors.ShouldContain(Hint);
        (await stage.RunAsync("status")).Errors.ShouldContain(Hint);
        (await stage.RunAsync("rehearsal", "start")).ShouldSucceed();
        await stage.UntilAsync(async () => (await stage.RunAsync("status", "demo")).Summary["health"] == "healthy");
    }
}
