using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.WorstDay;

namespace Masterplan.Scenarios.Upgrades;

public sealed class UnreadyRollbackTests
{
    [Fact]
    [Trait("Length", "long")]
    public async Task The_plan_drains_no_worker_whose_kubelet_is_down()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await stage.SucceedAsync("upgrade demo --to v1.36.9");
        (await stage.RunPlainAsync("ssh", "demo", "worker-1", "--", "systemctl", "stop", "kubelet")).ShouldSucceed();
        await stage.KubectlSucceedsAsync("wait --for=condition=Ready=Unknown node/demo-worker-1");

        var plan = await stage.SucceedAsPlannedAsync("rollback demo");

        plan.Steps.ShouldNotContain(step => step.What == "Cordoning node 'demo-worker-1'");
    }
}
