using Masterplan.Operations.Workflows;
using Masterplan.Simulator.Aiming;

namespace Masterplan.Scenarios.Simulation;

public sealed class SweepTests
{
    /// <summary>Exercises share steps, and each pair is played once, so they share a test.</summary>
    [Theory]
    [Trait("Length", "long")]
    [InlineData(1)]
    [InlineData(3)]
    public async Task No_change_of_the_world_at_any_moment_breaks_a_promise(int masters)
    {
        var setup = Simulating.Setup(Release.OfProgram().Workflows.Select(workflow => Simulating.Shipped(workflow.Id)));
        var aim = new Aim(setup, seed: 1, given: null);

        foreach (var exercise in Exercises.All.Where(exercise => exercise.Masters == masters))
        {
            var outcome = await Simulating.PlayAsync(exercise, aim.SweepOf(exercise), setup);
            outcome.Violation.ShouldBeNull($"{exercise.Name}\n{outcome.Told()}");
        }

        aim.SweptPairs.ShouldBeGreaterThan(100);
    }

    [Theory]
    [Trait("Length", "long")]
    [InlineData("an approved restore", "day-passes")]
    [InlineData("an approved restore", "short-list")]
    [InlineData("a replaced worker", "taker-hangs")]
    [InlineData("a replaced worker", "short-list")]
    [InlineData("a rotation", "bucket-away")]
    [InlineData("a new encryption key", "bucket-away")]
    public async Task The_change_meets_the_exercise_and_breaks_no_promise(string exercise, string change)
    {
        var sweep = new Sweep(pair => pair.Change.Name == change);

        var outcome = await Simulating.PlayAsync(Exercises.All.Single(one => one.Name == exercise), sweep.Hazard, Simulating.Setup());

        outcome.Violation.ShouldBeNull(outcome.Told());
        sweep.Played.ShouldNotBeEmpty();
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Repair_remembers_its_restart_of_the_kubelet_after_a_crash_without_SSH()
    {
        var sweep = new Sweep(pair => pair is { Change.Name: "ssh-away", Moment.IsAfter: true, Crashes: true });
        var exercise = Exercises.All.Single(one => one.Name == "a stopped kubelet");

        var outcome = await Simulating.PlayAsync(exercise, sweep.Hazard, Simulating.Setup());

        outcome.Violation.ShouldBeNull(outcome.Told());
        sweep.Played.Select(pair => pair.Moment.Change).ShouldBe(["restart kubelet.service"]);
    }
}
