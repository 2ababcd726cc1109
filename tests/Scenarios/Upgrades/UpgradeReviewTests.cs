using Masterplan.Activities.Upgrades;
using Masterplan.Scenarios.Simulation;
using Masterplan.Simulator.Aiming;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Scenarios.Upgrades;

public sealed class UpgradeReviewTests
{
    [Fact]
    [Trait("Length", "long")]
    public async Task A_stopped_container_runtime_blocks_an_upgrade()
    {
        var obstacles = new List<List<string>>();
        var exercise = new Exercise("a review", [], async trial =>
        {
            var scene = trial.Scene;
            var review = scene.Host.Services.GetRequiredService<UpgradeReview>();
            var units = scene.World.Nodes().First(node => !scene.IsMaster(node)).Machine.Units;
            obstacles.Add((await review.ReadAsync(scene.Plan, "v1.36.9", default)).Obstacles);
            await units.Stop("containerd.service");
            obstacles.Add((await review.ReadAsync(scene.Plan, "v1.36.9", default)).Obstacles);
            await units.StartAll(["containerd", "kubelet"], stopsFirst: false, default);
        });

        await Simulating.PlayAsync(exercise, Hazard.Of(_ => { }), Simulating.Setup());

        obstacles[0].ShouldBeEmpty();
        obstacles[1].ShouldContain(obstacle => obstacle.StartsWith("containerd on"));
    }
}
