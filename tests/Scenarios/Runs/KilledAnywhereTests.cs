using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios.Runs;

/// <summary>The host is stopped or killed on its way, and now and then the rehearsal with it; what is planned comes to be all the same, and no step runs twice.</summary>
public sealed class KilledAnywhereTests(ITestOutputHelper output)
{
    [Fact]
    [Trait("Length", "long")]
    public async Task Bootstrap_worker_add_upgrade_and_worker_remove_stopped_at_each_checkpoint_make_exactly_what_is_planned()
    {
        await using var stage = new Stage();
        await StopAtEachCheckpointAsync(stage, "bootstrap", "demo", "--spec", stage.Spec());
        await StopAtEachCheckpointAsync(stage, "worker-add", "demo", "--workers", "2");
        await StopAtEachCheckpointAsync(stage, "upgrade", "demo", "--to", "v1.37.1");
        await using (var records = stage.Records)
            (await records.Clusters.FindAsync("demo", TestContext.Current.CancellationToken))!.Version.ShouldBe("v1.37.1");
        await StopAtEachCheckpointAsync(stage, "worker-remove", "demo", "--node", "demo-worker-1");
    }

    private async Task StopAtEachCheckpointAsync(Stage stage, params string[] command)
    {
        var interruptions = new Interruptions(stage);
        var ended = await interruptions.AtEachCheckpointAsync(command);
        interruptions.Kills.ShouldBeGreaterThan(15);
        await CheckAsync(stage, ended, interruptions, command[0]);
    }

    private async Task CheckAsync(Stage stage, Ended ended, Interruptions interruptions, string what)
    {
        output.WriteLine($"{what}: {interruptions.Kills} kills");
        ended.ShouldSucceed();
        await stage.ShouldHaveRunEachStepOnceAsync(ended.Run, interruptions.Told);
        await stage.ShouldBeAsPlannedAsync();
    }
}
