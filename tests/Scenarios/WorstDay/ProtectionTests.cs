using Masterplan.Exoscale;
using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Meetings;
using static Masterplan.Rehearsals.Harness.Applications;

namespace Masterplan.Scenarios.WorstDay;

public sealed class ProtectionTests
{
    private const string Protected = "addOns: { coreDns: false, metricsServer: false, ingress: none, volumes: false, networkPolicies: false }\nprotected: true";

    [Fact]
    public async Task Protected_masters_can_be_replaced_but_not_deleted_until_the_protection_is_lifted()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(masters: 3);
        using var portal = new Portal(stage);
        await stage.ShouldRunAsPlannedAsync("--spec", stage.Spec(3, 1, Protected));
        await stage.ShouldHaveNothingToDoAsync();

        await stage.SucceedAsPlannedAsync("master-replace demo demo-master-2");

        (await Should.ThrowAsync<ExoscaleException>(() => portal.DeleteAsync("demo-master-2"))).Message.ShouldContain("protection");
        (await stage.RefuseAsync("teardown demo --yes")).ShouldContain("masterplan unprotect demo");
        (await stage.RefuseAsync("bootstrap demo --start-empty --yes")).ShouldContain("masterplan unprotect demo");
        (await stage.RefuseAsync($"bootstrap demo --start-empty --spec {stage.Spec(3)}")).ShouldContain("masterplan unprotect demo");
        (await stage.RefuseAsync($"bootstrap demo --spec {stage.Spec(3, 2)}")).ShouldContain("a run of its own");

        await stage.HangAsync("demo-master-1");
        await stage.HangAsync("demo-master-2");
        await stage.SucceedAsPlannedAsync("unprotect demo");
        await stage.SucceedAsync("teardown demo");
        await stage.ShouldBeEmptyAsync();
    }

    [Fact]
    public async Task An_operator_may_protect_a_cluster_and_only_an_admin_lifts_that()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var remote = await stage.ServeAsync(TestContext.Current.CancellationToken);
        (await remote.RunAsync("bootstrap", "demo", "--spec", Spec(stage, "protected: true"))).ShouldSucceed();
        (await stage.StatusAsync())["isProtected"].ShouldBe("True");

        (await remote.RunAsync("bootstrap", "demo", "--spec", Spec(stage, ""))).ShouldExitWith(2).Errors.ShouldContain("Only an admin");
        (await remote.RunAsync("unprotect", "demo")).Errors.ShouldContain("admin");
        (await remote.RunAsync("teardown", "demo", "--yes")).ShouldExitWith(2);

        await stage.SucceedAsync($"bootstrap demo --spec {Spec(stage, "")}");
        (await remote.RunAsync("teardown", "demo")).ShouldSucceed();
    }
}
