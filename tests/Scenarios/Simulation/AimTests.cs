using Masterplan.Operations.Workflows;
using Masterplan.Simulator.Aiming;

namespace Masterplan.Scenarios.Simulation;

public sealed class AimTests
{
    [Fact]
    public void Each_shipped_workflow_has_an_exercise()
    {
        var shipped = Release.OfProgram().Workflows.Select(workflow => workflow.Id);

        Exercises.All.SelectMany(exercise => exercise.Workflows).Distinct().ShouldBe(shipped,
            ignoreOrder: true);
    }

    public static TheoryData<string> Names => [.. Exercises.All.Select(exercise => exercise.Name)];

    /// <summary>Without a hazard, a run that fails or suspends breaks a promise too. So these operations need no second history.</summary>
    [Theory]
    [Trait("Length", "long")]
    [MemberData(nameof(Names))]
    public async Task Exercise_reaches_its_situation_and_runs_its_workflows(string name)
    {
        var exercise = Exercises.All.Single(one => one.Name == name);
        var setup = Simulating.Setup([.. exercise.Workflows.Select(Simulating.Shipped)]);

        var outcome = await Simulating.PlayAsync(exercise, Hazard.None, setup);

        outcome.Violation.ShouldBeNull(outcome.Told());
        outcome.Told().ShouldNotContain("cannot happen", customMessage: outcome.Told());
        setup.Tally.Counts.Where(count => count.Ran == 0).Select(count => count.Workflow).ShouldBeEmpty();
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Unchanged_child_is_reached_through_its_parent_and_struck_at_each_step()
    {
        var setup = Simulating.Setup(Simulating.Shipped("spares-delete"));
        var aim = new Aim(setup, seed: 1, given: null);

        var broken = await Task.Run(() => aim.PlayAsync((_, _) => { }));

        broken.ShouldBeNull(broken?.Told());
        var count = setup.Tally.Counts.ShouldHaveSingleItem();
        (count.Ran, count.Succeeded, aim.SweptPairs).ShouldBe((25, 25, 32));
        count.Struck.ShouldBe(
            ["Unmark", "FindSpares", "CordonSpares", "CordonSpare", "RemoveSpares", "ForgetSpares"],
            ignoreOrder: true);
    }
}
