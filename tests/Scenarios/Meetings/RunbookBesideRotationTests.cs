using Masterplan.Rehearsals.Harness;
using static Masterplan.Scenarios.Runbooks.Runbook;

namespace Masterplan.Scenarios.Meetings;

public sealed class RunbookBesideRotationTests
{
    [Fact]
    [Trait("Length", "long")]
    public async Task Turn_waits_while_a_rotation_restarts_workers()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(workers: 3);
        await PublishAsync(stage, Step("ForEachNode", new { names = "worker-1" }, Command("true")));
        using var rotation = stage.Start("rotate", "demo", "--yes");
        await rotation.NextAsync(line => line["node"] == "demo-worker-2" && line["activity"] == "PodsRun");

        var ended = (await stage.RunAsync(Run)).ShouldSucceed();

        ended.Output.ShouldContain("for the rotation on demo-worker-2");
        ended.Summary["warnings"].ShouldNotContain("cut off");
        (await rotation.EndAsync()).ShouldSucceed();
    }
}
