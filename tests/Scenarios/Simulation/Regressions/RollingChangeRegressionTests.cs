namespace Masterplan.Scenarios.Simulation.Regressions;

/// <summary>Upgrades, reboots and settings that go from node to node.</summary>
public sealed class RollingChangeRegressionTests
{
    private const string TwoAtOnce = "maintenance: {maxUnavailable: 2}";
    private const string NoRepair = "repair: {enabled: false}";
    private const string MasterRepair = "repair: {masters: true}";
    private const string Frozen = "maintenance: {freezes: [2027-01-05..2027-01-08]}";
    private const string Shop = "health: {http: [{name: shop, url: 'https://shop.example.org/healthz'}]}";

    [Fact]
    [Trait("Length", "long")]
    public Task A_refused_version_cordons_no_worker_that_is_cut_off() => Script
        .Of(masters: 1, "own-lone-step small-mtu@before", moreSpec: "")
        .ShouldReachAsync("small MTU | cannot get v1.99.0 | has changed nothing");

    [Theory]
    [Trait("Length", "long")]
    [InlineData(1, "upgrade bad-version worker-dies@22",
        "crashes | Too many workers | rollback has succeeded")]
    [InlineData(1, "patch bad-version; upgrade", "rollback has succeeded | crashes again", TwoAtOnce)]
    [InlineData(1, "patch kubelet-stops@30", "rollback has succeeded", NoRepair)]
    [InlineData(1, "soak#2 spec-flag@waiting worker-add@waiting",
        "add has succeeded | upgrade has succeeded", Frozen)]
    [InlineData(1, "backup; soak application-fails@6 restore@waiting", "restore has succeeded", Shop)]
    [InlineData(1, "upgrade-check", "--approval --check`, which ends with 2")]
    public Task An_upgrade_ends_on_one_version(
        int masters, string episodes, string situation, string spec = "") =>
        Script.Of(masters, episodes, spec).ShouldReachAsync(situation);

    [Fact]
    [Trait("Length", "long")]
    public async Task A_drain_that_fails_leaves_its_worker_with_kube_proxy()
    {
        var outcome = await Script.WithLateOperator(masters: 1, "upgrade; rollback kubectl-delete-node@3")
            .ShouldReachAsync("is not registered | back in service | rollback has succeeded");

        outcome.Told().ShouldNotContain("A static pod is down");
    }

    [Fact]
    [Trait("Length", "long")]
    public Task A_bad_update_that_a_person_has_booted_gets_a_remedy() =>
        Script.WithLateOperator(masters: 3, "backup; spec-flag cutting-os-update@2 portal-reboot@3")
            .ShouldReachAsync("ends with 13 | Pods are cut off | pinned.yaml | maintenance has succeeded");

    [Fact]
    [Trait("Length", "long")]
    public Task An_update_continues_after_the_repair_of_a_master_that_died_in_its_reboot()
    {
        var script = Script.Of(masters: 3, "backup; maintenance master-dies#1@8 cancel@8", MasterRepair);

        return (script with { Seed = 2 }).ShouldReachAsync(
            "master-repair has succeeded | An update of Flatcar has failed | --retry-update");
    }

    [Fact]
    [Trait("Length", "long")]
    public Task The_remedy_restarts_reboots_that_a_failed_health_check_has_stopped() => Script
        .Of(masters: 1, "maintenance application-fails@3 cancel@waiting", Shop)
        .ShouldReachAsync("did not pass the gate | was cancelled | --retry-update");

    [Fact]
    [Trait("Length", "long")]
    public Task A_setting_is_tried_first_on_a_worker_that_works() => Script
        .Of(masters: 1, "backup; bad-sysctl routes-lost#1@before", moreSpec: "")
        .ShouldReachAsync("'demo-worker-1' loses | 'demo-worker-2' did not become healthy");

    [Fact]
    [Trait("Length", "long")]
    public Task Reboots_wait_while_no_node_answers() => Script
        .Of(masters: 1, "backup; maintenance cloud-away#492093107@1", moreSpec: "")
        .ShouldReachAsync("No node answers | is back | os-maintenance has succeeded");

    [Fact]
    [Trait("Length", "long")]
    public Task A_rejected_restore_stops_no_patch() => Script
        .Of(masters: 1, "backup; false-alarm; patch-appears", "kubernetes: {autoUpgrade: patch, autoUpgradeAfterDays: 0}")
        .ShouldReachAsync("approvals reject | cluster-upgrade has succeeded");
}
