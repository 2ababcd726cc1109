using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios.Meetings;

/// <summary>A cancel comes while a slow API server has yet to make a change of the drain.</summary>
[Trait("Needs", "system")]
public sealed class CancelledDrainTests
{
    [Theory]
    [InlineData("maintenance demo --now", "demo-master-1")]
    [InlineData("worker-remove demo --workers 1", "demo-worker-2")]
    public async Task No_cordon_is_left(string command, string node)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(workers: 2);

        await CancelDuringPatchAsync(stage, command, $"/api/v1/nodes/{node}");

        (await stage.KubectlAsync("get", "nodes")).ShouldSucceed().Output.ShouldNotContain("SchedulingDisabled");
    }

    [Fact]
    public async Task No_extra_replica_is_left()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(workers: 2);
        await stage.DeployAsync("web", replicas: 1);

        await CancelDuringPatchAsync(stage, "maintenance demo --now", "/apis/apps/v1/namespaces/default/deployments/web");

        (await stage.ReplicasAsync("web")).ShouldBe("1");
    }

    private static async Task CancelDuringPatchAsync(Stage stage, string command, string path)
    {
        (await stage.RunAsync("rehearsal", "os-update")).ShouldSucceed();
        var sent = stage.DelayNextAsync(HttpMethod.Patch, path, TimeSpan.FromSeconds(2));
        using var running = stage.Start(command.Split(' '));
        var run = (await running.NextAsync())!["run"];
        var arrival = await sent;

        (await stage.RunAsync("runs", "cancel", run)).ShouldSucceed();
        stage.Note(await running.EndAsync()).ShouldExitWith(14);
        await arrival;
    }
}
