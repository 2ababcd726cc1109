using Masterplan.Rehearsals.Harness;

namespace Masterplan.Rehearsals;

/// <summary>The processes of the host and of the rehearsal get a real SIGKILL.</summary>
public sealed class KilledProcessTests(ITestOutputHelper output)
{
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
            output.WriteLine($"seed {seed}, {command[0]}: {interruptions.Kills} kills");
            ended.ShouldSucceed();
            await stage.ShouldHaveRunEachStepOnceAsync(ended.Run, interruptions.Told);
            await stage.ShouldBeAsPlannedAsync();
        }
    }
}
