namespace Masterplan.Scenarios.Simulation.Regressions;

/// <summary>Runs that are cancelled, paused or struck by a fault, and the remedies that lead back.</summary>
public sealed class RemedyRegressionTests
{
    private const string Bucket = "backup: {bucket: backups}";
    private const string Surge = "maintenance: {maxSurge: 1}";

    [Theory]
    [Trait("Length", "long")]
    [InlineData(3, "upgrade cancel@15", "upgrade was cancelled | upgrade has succeeded")]
    [InlineData(3, "master-remove cancel@11", "remove was cancelled | The operator")]
    [InlineData(5, "renew cancel@7; master-remove cancel@8",
        "renewal was cancelled | remove was cancelled")]
    [InlineData(5, "backup; masters-lost cancel@20", "recovery was cancelled | The operator")]
    [InlineData(1, "worker-remove cancel@2; worker-add cancel@6; spec-flag",
        "remove was cancelled | add was cancelled | bootstrap has succeeded")]
    [InlineData(1, "spec-machines cancel@62; drain-cleanup",
        "was cancelled | cleanup has succeeded", Surge)]
    [InlineData(1, "maintenance cloud-away@10 cancel@13; maintenance etcd-full cancel@15",
        "maintenance was cancelled | maintenance was cancelled")]
    [InlineData(1, "bad-flag cancel@34; spec-masters cancel@41 rotate-key",
        "was cancelled | was cancelled")]
    [InlineData(1, "apply#1; apply#4 host-killed@20; apply#1 cancel@12",
        "The operator runs `masterplan apply")]
    public Task A_cancelled_run_leaves_nothing_behind(
        int masters, string episodes, string situation, string spec = "") =>
        Script.Of(masters, episodes, spec).ShouldReachAsync(situation);

    [Theory]
    [Trait("Length", "long")]
    [InlineData(3, "backup; maintenance budget-blocks@before portal-stop-master@waiting",
        "is suspended | is not Ready")]
    [InlineData(1, "maintenance budget-blocks@before worker-dies#1@waiting; os-update",
        "is suspended | back in service | waits for reboots | maintenance has succeeded")]
    [InlineData(1, "renew portal-delete@2", "back in service")]
    [InlineData(3, "backup; spec-masters master-dies@25", "The operator runs")]
    [InlineData(3, "backup; rotate-key master-dies@8", "master-replace has succeeded")]
    [InlineData(3, "backup; restore master-dies@5", "restore is suspended | restore has succeeded")]
    [InlineData(3, "backup; master-hangs portal-stop-master", "No API server | Restart the instance")]
    [InlineData(5, "backup; master-dies master-dies", "delete it | master-replace has succeeded")]
    [InlineData(1, "worker-dies host-killed@2; worker-dies cloud-away@3",
        "starts again | could not be repaired | The operator")]
    [InlineData(1, "backup; upgrade master-hangs@20", "Restart the instance | upgrade has succeeded")]
    public Task Failed_nodes_get_care_beside_a_run(
        int masters, string episodes, string situation, string spec = "") =>
        Script.Of(masters, episodes, spec).ShouldReachAsync(situation);

    [Theory]
    [Trait("Length", "long")]
    [InlineData(1, "spec-emulation cloud-away@17; bad-flag disk-full#1@35",
        "bootstrap has succeeded | 'demo-master-1' is full | corrected.yaml")]
    [InlineData(1, "backup; restore host-killed@19; spec-flag pause@36",
        "restore has succeeded | runs resume")]
    [InlineData(1, "bucket-away backup", "The bucket is back | backup has succeeded", Bucket)]
    [InlineData(1, "etcd-full spec-masters", "compact | bootstrap has succeeded")]
    public Task A_run_outlasts_a_fault(
        int masters, string episodes, string situation, string spec = "") =>
        Script.Of(masters, episodes, spec).ShouldReachAsync(situation);

    [Fact]
    [Trait("Length", "long")]
    public Task One_run_replaces_the_times_that_a_schedule_has_missed_for_its_database() =>
        Script.Of(masters: 1, "database-read-only").ShouldReachAsync("Runs for the four missed times: 1.");

    [Fact]
    [Trait("Length", "long")]
    public Task A_worker_that_a_suspended_run_has_not_replaced_is_reported() =>
        Script.WithLateOperator(masters: 1, "quota portal-delete spec-flag")
            .ShouldReachAsync("suspended at 'Launch instance' | Nodes are not ready");

    [Theory]
    [Trait("Length", "long")]
    [InlineData("maintenance dns-typo@12")]
    [InlineData("upgrade dns-typo@16")]
    public Task A_suspended_run_does_not_block_the_remedy_that_it_needs(string episode) =>
        Script.Of(masters: 1, episode, moreSpec: "")
            .ShouldReachAsync("is suspended | runs cancel | bootstrap has succeeded");

    [Fact]
    [Trait("Length", "long")]
    public Task A_wrong_spec_is_corrected_although_the_remedy_of_a_finding_repeats_it() =>
        Script.Of(masters: 1, "bad-flag dns-stopped@before cancel@30", moreSpec: "")
            .ShouldReachAsync("is suspended | corrected.yaml | bootstrap has succeeded");

    [Fact]
    [Trait("Length", "long")]
    public Task A_paused_repair_is_reported_with_its_remedy() =>
        Script.WithLateOperator(masters: 3, "worker-dies pause@1")
            .ShouldReachAsync("A repair of cluster 'demo' is paused | runs resume | repair has succeeded");

    [Fact]
    [Trait("Length", "long")]
    public Task A_webhook_that_a_recovery_leaves_open_is_reported() =>
        Script.WithLateOperator(masters: 1, "backup; webhook-down master-moves; os-update")
            .ShouldReachAsync("recovery has succeeded | A webhook is not enforced");

    [Fact]
    [Trait("Length", "long")]
    public Task A_webhook_for_Secrets_is_tested_although_no_Secret_can_be_read()
    {
        var script = Script.WithLateOperator(masters: 3, "key-damaged#1 webhook-broken");
        var withSecret = script.Spec with { AddOns = script.Spec.AddOns with { MetricsServer = true } };
        return (script with { Spec = withSecret }).ShouldReachAsync("A webhook blocks writes | The operator runs");
    }

    [Fact]
    [Trait("Length", "long")]
    public Task The_paused_part_of_an_apply_gets_a_remedy() => Script
        .Of(masters: 1, "apply#1 pause#2@3", moreSpec: "")
        .ShouldReachAsync("for the run of cluster-bootstrap | runs resume | cluster-apply has succeeded");

    [Fact]
    [Trait("Length", "long")]
    public Task A_disk_that_a_cancelled_bootstrap_has_left_is_reported_and_replaced() => Script
        .Of(masters: 1, "ingress-address; ingress-address cancel@17")
        .ShouldReachAsync("was cancelled | differs from its spec | The operator runs `masterplan bootstrap | machine is lost");

    [Fact]
    [Trait("Length", "long")]
    public Task A_step_that_lacks_a_program_gets_its_remedy() => Script
        .Of(masters: 3, "backup; masters-lost#1825147120 program-lost#488746418@before", moreSpec: "")
        .ShouldReachAsync("socat is missing | Restore the program | cluster-recovery has succeeded");

    [Fact]
    [Trait("Length", "long")]
    public Task The_world_stays_awake_for_a_run_that_a_copy_of_the_database_brings_back() => Script
        .Of(masters: 1, "rotation#1543012600 worker-dies#1194542885@36 older-copy#2@40")
        .ShouldReachAsync("advises no fetch | rotation is suspended | back in service");

    [Fact]
    [Trait("Length", "long")]
    public Task No_worker_is_blamed_for_missing_a_DNS_server_whose_machine_is_gone()
    {
        var script = Script.Of(masters: 1, "backup; blackhole-route#233602069 portal-delete#62649385", moreSpec: "");
        script = script with { Spec = script.Spec with { Workers = script.Spec.Workers with { Count = 4 } } };

        return script.ShouldReachAsync("discards the packets | deletes 'demo-worker-2' in the portal | back in service");
    }

    [Fact]
    [Trait("Length", "long")]
    public Task A_new_worker_is_not_blamed_while_its_ingress_controller_starts()
    {
        var script = Script.WithLateOperator(masters: 1, "add-on-stopped portal-delete");
        script = script with { Spec = script.Spec with { AddOns = script.Spec.AddOns with { Ingress = "traefik" } } };
        return script.ShouldReachAsync("'coredns' to 0 | worker-repair has succeeded");
    }
}
