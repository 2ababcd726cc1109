using Masterplan.Host.Elsa.Definitions.Shipped;
using Masterplan.Host.Simulation.Aiming;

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

    [Fact]
    [Trait("Length", "long")]
    public async Task Unchanged_child_is_reached_through_its_parent_and_struck_at_each_step()
    {
        var setup = Simulating.Setup(Simulating.Shipped("spares-delete"));

        var broken = await Task.Run(() => new Aim(setup, seed: 1, given: null).PlayAsync((_, _) => { }));

        broken.ShouldBeNull(broken?.Told());
        var count = setup.Tally.Counts.ShouldHaveSingleItem();
        (count.Ran, count.Succeeded).ShouldBe((3, 3));
        count.Struck.ShouldBe(
            ["Unmark", "FindSpares", "CordonSpares", "CordonSpare", "RemoveSpares", "ForgetSpares"],
            ignoreOrder: true);
    }
}
