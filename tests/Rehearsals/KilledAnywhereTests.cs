using Masterplan.Rehearsals.Harness;

namespace Masterplan.Rehearsals;

/// <summary>The host is stopped or killed on its way, and now and then the rehearsal with it; what is planned comes to be all the same, and no step runs twice.</summary>
public sealed class KilledAnywhereTests(ITestOutputHelper output)
{
    [Fact]
    public async Task Bootstrap_worker_add_upgrade_and_worker_remove_stopped_at_each_checkpoint_make_exactly_what_is_planned()
    {
        await using var stage = new Stage();
        await StopAtEachCheckpointAsync(stage, "bootstrap", "demo", "--spec", stage.Spec(), "--speed", Interruptions.Speed);
        await StopAtEachCheckpointAsync(stage, "worker-add", "demo", "--workers", "2");
        await StopAtEachCheckpointAsync(stage, "upgrade", "demo", "--to", "v1.37.1");
        await using (var records = stage.Records)
            (await records.Clusters.FindAsync("demo", TestContext.Current.CancellationToken))!.Version.ShouldBe("v1.37.1");
        await StopAtEachCheckpointAsync(stage, "worker-remove", "demo", "--node", "demo-worker-1");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Bootstrap_and_upgrade_killed_at_random_instants_make_exactly_what_is_planned()
    {
        var seed = int.TryParse(Environment.GetEnvironmentVariable("MASTERPLAN_SEED"), out var asked) ? asked : Random.Shared.Next(10_000);
        output.WriteLine($"MASTERPLAN_SEED={seed}");
        await using var stage = Stage.OfProcesses();
        var random = new Random(seed);
        foreach (var command in new[] { ["bootstrap", "demo", "--spec", stage.Spec(), "--speed", "60"], new[] { "upgrade", "demo", "--to", "v1.37.1" } })
        {
            var interruptions = new Interruptions(stage);
            var ended = await interruptions.AtInstantsAsync(command, random, kills: 3);
            await CheckAsync(stage, ended, interruptions, $"seed {seed}, {command[0]}");
        }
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
