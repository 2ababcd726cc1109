using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios.Meetings;

/// <summary>Other runs beside a removal of masters that a PodDisruptionBudget has suspended.</summary>
public sealed class ControlPlaneReservationTests
{
    [Fact]
    [Trait("Needs", "system")]
    public async Task Workers_are_renewed_until_the_first_master_has_stopped()
    {
        await using var stage = new Stage();
        var removal = await SuspendAtAsync(stage, "demo-master-2");

        var renewal = (await stage.RunAsync("certificates", "demo", "--renew", "--all")).ShouldSucceed();

        (await stage.ChangesAsync(renewal.Run)).ShouldContain(change => change.StartsWith("file: demo-worker-1"));
        renewal.Output.ShouldContain("Let that run end or cancel it");
        (await stage.KubectlAsync("delete", "pdb", "web")).ShouldSucceed();
        (await stage.RunAsync("runs", "retry", removal)).ShouldSucceed();
        (await stage.StatusAsync())["health"].ShouldBe("healthy");
    }

    [Fact]
    [Trait("Needs", "system")]
    public async Task No_renewal_restarts_masters_after_one_has_stopped()
    {
        await using var stage = new Stage();
        var removal = await SuspendAtAsync(stage, "demo-master-3");

        var refused = (await stage.RunAsync("certificates", "demo", "--renew", "--all")).ShouldExitWith(13);

        refused.Errors.ShouldContain(removal);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_rollback_cancels_a_removal_that_has_stopped_no_master()
    {
        await using var stage = new Stage();
        var removal = await SuspendAtAsync(stage, "demo-master-2", upgrades: true);
        (await stage.KubectlAsync("delete", "pdb", "web")).ShouldSucceed();

        (await stage.RunAsync("rollback", "demo")).ShouldSucceed();

        (await stage.StatusOfAsync(removal)).ShouldBe("cancelled");
        await stage.ShouldHaveVersionsAsync(Meeting.Old, Meeting.Old);
    }

    private static async Task<string> SuspendAtAsync(Stage stage, string master, bool upgrades = false)
    {
        await stage.BootstrapAsync(masters: 3, workers: 1);
        if (upgrades)
            (await stage.RunAsync("upgrade", "demo", "--to", Meeting.Patch)).ShouldSucceed();

        var pod = $"nodeSelector: {{ kubernetes.io/hostname: {master} }}, tolerations: [{{ key: node-role.kubernetes.io/control-plane }}]";
        await stage.DeployAsync("web", 1, pod, budget: "maxUnavailable: 0");
        return (await stage.RunAsync("master-remove", "demo", "--masters", "1")).ShouldExitWith(3).Run;
    }
}
