using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios.NodeSettings;

[Trait("Needs", "system")]
public sealed class KubeletRestartTests
{
    // Seed 5014
    [Fact]
    public async Task Pod_that_starts_while_its_kubelet_restarts_becomes_ready()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var worker = await stage.MachineAsync("demo-worker-1");
        (await stage.KubectlAsync("create", "deployment", "web", "--image", "web")).ShouldSucceed();
        await stage.UntilAsync(() => Task.FromResult(worker.Containers.Pods.Any(pod => pod.Scope == "default")));

        await worker.Units.StartAll(["kubelet"], stopsFirst: true, CancellationToken.None);

        (await stage.KubectlAsync("rollout", "status", "deployment", "web")).ShouldSucceed();
    }
}
