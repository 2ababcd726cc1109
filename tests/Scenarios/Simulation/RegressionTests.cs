using Masterplan.Simulator;

namespace Masterplan.Scenarios.Simulation;

/// <summary>Situations in which a promise once broke. The episodes of a script share one cluster.</summary>
public sealed class RegressionTests
{
    private const string Bucket = "backup: {bucket: backups}";
    private const string Surge = "maintenance: {maxSurge: 1}";
    private const string TwoAtOnce = "maintenance: {maxUnavailable: 2}";
    private const string NoRepair = "repair: {enabled: false}";
    private const string MasterRepair = "repair: {masters: true}";
    private const string Frozen = "maintenance: {freezes: [2027-01-05..2027-01-08]}";
    private const string Shop = "health: {http: [{name: shop, url: 'https://shop.example.org/healthz'}]}";

    [Fact]
    [Trait("Length", "long")]
    public Task The_plan_of_a_recovery_says_that_a_stopped_master_may_be_replaced() => Script
        .Of(masters: 1, "backup; masters-lost portal-stop-master@before")
        .ShouldReachAsync("in the portal | 1 of 1 masters dies | cluster-recovery has succeeded");

    [Fact]
    [Trait("Length", "long")]
    public Task A_refused_version_cordons_no_worker_that_is_cut_off() => Script
        .Of(masters: 1, "own-lone-step small-mtu@before", moreSpec: "")
        .ShouldReachAsync("small MTU | cannot get v1.99.0 | has changed nothing");

    [Fact]
    [Trait("Length", "long")]
    public Task A_recovery_returns_to_its_named_backup_if_only_removed_masters_are_left() => Script
        .Of(masters: 3, "backup; worker-add; master-remove masters-lost#22@17")
        .ShouldReachAsync("1 of 3 masters dies | Delete their instances | cluster-recovery has succeeded");

    [Theory]
    [Trait("Length", "long")]
    [InlineData("masters-lost#22@14")]
    [InlineData("masters-lost#22@14 cancel@14")]
    public Task A_recovery_helps_if_a_removal_has_stopped_all_other_API_servers(string events) => Script
        .Of(masters: 3, $"backup; worker-add; master-remove {events}")
        .ShouldReachAsync("1 of 3 masters dies | No API server is left | cluster-recovery has succeeded");

    [Theory]
    [Trait("Length", "long")]
    [InlineData(1, "backup; own-clean-up#1", "own-clean-up has succeeded")]
    [InlineData(3, "backup; master-dies#1; master-dies#2", "master-repair has succeeded | master-repair has succeeded")]
    public Task Neither_a_persons_run_nor_a_repair_waits_for_a_window(int masters, string episodes, string situation)
    {
        var script = Script.Of(masters, episodes, MasterRepair);
        var afternoons = script.Episodes.Select((episode, index) => episode with { At = script.Start.AddDays(2 * index).AddHours(6) });
        return (script with { Episodes = [.. afternoons] }).ShouldReachAsync(situation);
    }

    [Theory]
    [Trait("Needs", "time")]
    [InlineData(3, "rotate-key etcd-stops@1",
        "is suspended | An etcd member is down | rotation has succeeded")]
    [InlineData(3, "backup; etcd-stops master-dies#3", "etcd has no quorum | master-replace has succeeded")]
    public Task A_stopped_etcd_member_is_reported(
        int masters, string episodes, string situation) =>
        WithLateOperator(masters, episodes).ShouldReachAsync(situation);

    [Theory]
    [Trait("Length", "long")]
    [InlineData(3, "etcd-stops; etcd-stops upgrade",
        "member is down | stops infra-etcd | upgrade has succeeded")]
    [InlineData(3, "etcd-stops master-replace#1", "An etcd member is down")]
    [InlineData(3, "spec-flag etcd-stops@5", "An etcd member is down | bootstrap has succeeded")]
    public Task A_stopped_etcd_member_is_reported_beside_other_operations(
        int masters, string episodes, string situation) =>
        WithLateOperator(masters, episodes).ShouldReachAsync(situation);

    [Theory]
    [Trait("Needs", "time")]
    [InlineData(1, "upgrade cancel@15", "upgrade was cancelled | upgrade has succeeded")]
    [InlineData(3, "backup; masters-lost#2 cancel@9; masters-lost#1 cancel@20",
        "was cancelled | was cancelled | recovery has succeeded")]
    [InlineData(3, "master-replace#1; master-remove; spec-flag; spec-masters",
        "replace has succeeded | remove has succeeded | masters.count: 3 | bootstrap has succeeded")]
    [InlineData(1, "backup; cloud-away masters-lost; masters-lost cancel@9",
        "recovery has succeeded | recovery was cancelled")]
    [InlineData(5, "backup; cloud-away master-remove", "is away | master-remove")]
    [InlineData(1, "backup; spec-masters cancel@21 master-dies#3",
        "was cancelled | recovery has succeeded")]
    public Task The_remedies_complete_an_interrupted_change_of_masters(
        int masters, string episodes, string situation, string spec = "") =>
        Script.Of(masters, episodes, spec).ShouldReachAsync(situation);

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
    public Task A_plan_announces_the_spare_workers_that_a_later_quota_allows() => Script
        .Of(masters: 1, "soak quota@before", Surge)
        .ShouldReachAsync("The fault 'quota' is over | cluster-upgrade has succeeded");

    [Fact]
    [Trait("Length", "long")]
    public Task A_worker_that_a_suspended_run_has_not_replaced_is_reported() =>
        WithLateOperator(masters: 1, "quota portal-delete spec-flag")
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
    public Task New_masters_that_die_during_a_recovery_are_reported_and_replaced() =>
        WithLateOperator(masters: 3, "backup; masters-lost#1 masters-lost#1@32")
            .ShouldReachAsync("is suspended | A master is out of service | recovery has succeeded");

    [Fact]
    [Trait("Length", "long")]
    public Task A_runbook_that_fails_after_it_has_lent_the_lock_leaves_no_claim() =>
        WithLateOperator(masters: 3, "cutting-command spec-flag@2 pause#1@3")
            .ShouldReachAsync("pause | bootstrap has succeeded | resume | cutting-command has failed");

    [Fact]
    [Trait("Length", "long")]
    public Task An_operation_is_not_blamed_for_the_drain_of_a_users_workflow() =>
        Script.WithTwoWorkers("rotate-key own-reboot@1")
            .ShouldReachAsync("own-reboot has succeeded | rotation has succeeded");

    [Fact]
    [Trait("Length", "long")]
    public Task A_plan_expects_a_worker_that_is_cut_off_back_after_its_reboot() =>
        Script.WithTwoWorkers("routes-lost#1 maintenance")
            .ShouldReachAsync("'demo-worker-1' loses | maintenance has succeeded");

    [Fact]
    [Trait("Length", "long")]
    public async Task A_drain_that_fails_leaves_its_worker_with_kube_proxy()
    {
        var outcome = await WithLateOperator(masters: 1, "upgrade; rollback kubectl-delete-node@3")
            .ShouldReachAsync("is not registered | back in service | rollback has succeeded");

        outcome.Told().ShouldNotContain("A static pod is down");
    }

    [Fact]
    [Trait("Length", "long")]
    public Task A_bad_update_that_a_person_has_booted_gets_a_remedy() =>
        WithLateOperator(masters: 3, "backup; spec-flag cutting-os-update@2 portal-reboot@3")
            .ShouldReachAsync("ends with 13 | Pods are cut off | pinned.yaml | maintenance has succeeded");

    [Fact]
    [Trait("Length", "long")]
    public Task An_update_continues_after_the_repair_of_a_master_that_died_in_its_reboot()
    {
        var script = Script.Of(masters: 3, "backup; maintenance master-dies#1@8 cancel@8", MasterRepair);

        return (script with { Seed = 2 }).ShouldReachAsync(
            "master-repair has succeeded | An update of Flatcar has failed | --retry-update");
    }

    [Theory]
    [Trait("Length", "long")]
    [InlineData("backup; master-replace#1 master-moves@10", "is suspended | recovery has succeeded")]
    [InlineData("backup; master-replace master-moves#1@31", "was cancelled | replace has succeeded")]
    public Task A_master_that_moves_during_a_replacement_gets_a_remedy(string episodes, string situation) =>
        WithLateOperator(masters: 3, episodes).ShouldReachAsync(situation);

    [Theory]
    [Trait("Length", "long")]
    [InlineData(1, "cutting-command etcd-full@3", "cutting-command has failed | compaction has succeeded")]
    [InlineData(3, "own-drain maintenance portal-stop-worker", "repair has succeeded | maintenance has succeeded")]
    public Task The_claims_of_a_users_workflow_last_as_long_as_its_run(int masters, string episodes, string situation) =>
        WithLateOperator(masters, episodes).ShouldReachAsync(situation);

    [Fact]
    [Trait("Length", "long")]
    public Task A_paused_repair_is_reported_with_its_remedy() =>
        WithLateOperator(masters: 3, "worker-dies pause@1")
            .ShouldReachAsync("A repair of cluster 'demo' is paused | runs resume | repair has succeeded");

    [Fact]
    [Trait("Length", "long")]
    public Task A_full_etcd_is_compacted_beside_a_suspended_recovery() =>
        WithLateOperator(masters: 5, "backup; masters-lost etcd-full@3")
            .ShouldReachAsync("is suspended | NOSPACE | compaction has succeeded | recovery has succeeded");

    [Fact]
    [Trait("Length", "long")]
    public Task A_webhook_that_a_recovery_leaves_open_is_reported() =>
        WithLateOperator(masters: 1, "backup; webhook-down master-moves; os-update")
            .ShouldReachAsync("recovery has succeeded | A webhook is not enforced");

    [Fact]
    [Trait("Length", "long")]
    public Task A_teardown_cancels_the_paused_run_of_a_user()
    {
        var script = WithLateOperator(masters: 1, "backup own-reboot@3 pause@3");
        var teardown = script.Teardown with { Strikes = script.Episodes[0].Strikes };

        return (script with { Episodes = [], Teardown = teardown })
            .ShouldReachAsync("for the run of own-reboot | own-reboot was cancelled");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_plan_lists_no_cordon_for_a_cut_off_worker_that_has_one()
    {
        var script = WithLateOperator(masters: 3, "routes-lost#1 kubectl-cordon#1 master-replace");

        var outcome = await script.ShouldReachAsync("loses the routes | kubectl cordon | master-replace has succeeded");

        outcome.ComparedPlans.ShouldBeGreaterThan(1);
    }

    [Fact]
    [Trait("Length", "long")]
    public Task A_fetch_cancels_a_users_run_that_waits_for_the_lock() =>
        Script.Of(masters: 1, "backup; own-runbook#1 cutting-command@4 maintenance@5 second-copy@8")
            .ShouldReachAsync("run cutting-command | cutting-command was cancelled | A second host");

    [Fact]
    [Trait("Length", "long")]
    public Task A_member_that_a_suspended_recovery_waits_for_gets_a_remedy() => Script
        .Of(masters: 3, "backup; masters-lost#22 etcd-stops#1@30", moreSpec: "")
        .ShouldReachAsync("stops infra-etcd | is suspended | Repair the unit | cluster-recovery has succeeded");

    [Fact]
    [Trait("Length", "long")]
    public Task The_remedy_restarts_reboots_that_a_failed_health_check_has_stopped() => Script
        .Of(masters: 1, "maintenance application-fails@3 cancel@waiting", Shop)
        .ShouldReachAsync("did not pass the gate | was cancelled | --retry-update");

    [Fact]
    [Trait("Length", "long")]
    public Task A_drain_names_the_budget_that_holds_all_replicas_on_its_node() => Script
        .WithTwoWorkers("load#1; own-drain#1; own-reboot budget-blocks@before")
        .ShouldReachAsync("allows no eviction | may not leave | own-reboot has succeeded");

    [Fact]
    [Trait("Length", "long")]
    public Task A_webhook_for_Secrets_is_tested_although_no_Secret_can_be_read()
    {
        var script = WithLateOperator(masters: 3, "key-damaged#1 webhook-broken");
        var withSecret = script.Spec with { AddOns = script.Spec.AddOns with { MetricsServer = true } };
        return (script with { Spec = withSecret }).ShouldReachAsync("A webhook blocks writes | The operator runs");
    }

    [Fact]
    [Trait("Length", "long")]
    public Task The_paused_part_of_an_apply_gets_a_remedy() => Script
        .Of(masters: 1, "apply#1 pause#2@3", moreSpec: "")
        .ShouldReachAsync("for the run of cluster-bootstrap | runs resume | cluster-apply has succeeded");

    [Theory]
    [Trait("Length", "long")]
    [InlineData("own-clean-up#1 backup-due@3; restore")]
    [InlineData("backup; own-drain backup@2; restore")]
    public Task A_restore_removes_the_cordon_that_its_backup_has_from_a_users_run(string episodes) =>
        Script.Of(masters: 1, episodes, moreSpec: "").ShouldReachAsync("(during own- | cluster-restore has succeeded");

    [Fact]
    [Trait("Length", "long")]
    public Task A_bootstrap_does_not_hide_that_the_only_master_has_moved() => Script
        .Of(masters: 1, "backup; ingress-address master-moves@1", moreSpec: "")
        .ShouldReachAsync("A machine has another address | cluster-recovery has succeeded");

    [Fact]
    [Trait("Length", "long")]
    public Task A_restore_stops_restarting_workers_when_its_masters_die() => Script
        .Of(masters: 1, "backup; restore masters-lost@32", moreSpec: "")
        .ShouldReachAsync("1 of 1 masters dies | is suspended | cluster-restore has succeeded");

    [Fact]
    [Trait("Length", "long")]
    public Task A_disk_that_a_cancelled_bootstrap_has_left_is_reported_and_replaced() => Script
        .Of(masters: 1, "ingress-address; ingress-address cancel@17")
        .ShouldReachAsync("was cancelled | differs from its spec | The operator runs `masterplan bootstrap | machine is lost");

    [Theory]
    [Trait("Length", "long")]
    [InlineData("rotation", 35, "cluster-rotation")]
    [InlineData("renew", 45, "certificate-renewal")]
    public Task No_master_restarts_beside_one_that_a_suspended_run_has_drained(string operation, int step, string workflow) =>
        WithLateOperator(masters: 3, $"own-runbook#864353502 {operation}@2 etcd-stops#721177441@{step}")
            .ShouldReachAsync($"suspended at 'Reboot node' | has drained 'demo-master-1' | {workflow} has succeeded");

    /// <summary>With this seed, a budget demands both replicas of an application.</summary>
    [Fact]
    [Trait("Length", "long")]
    public Task The_plan_of_an_upgrade_expects_it_to_restore_the_rules_of_kube_proxy() =>
        (Script.WithTwoWorkers("backup; upgrade service-rules-lost#1@before") with { Seed = 270105144 })
            .ShouldReachAsync("loses the rules of kube-proxy | cluster-upgrade has succeeded");

    [Fact]
    [Trait("Length", "long")]
    public async Task A_plan_spreads_CoreDNS_to_a_worker_that_a_cancelled_run_has_created()
    {
        var script = Script.Of(masters: 1, "spec-flag portal-delete#1@before cancel@22", "repair: {enabled: false}");
        script = script with { Spec = script.Spec with { Workers = script.Spec.Workers with { Count = 2 } } };

        var outcome = await script.ShouldReachAsync("was cancelled | The operator runs `masterplan bootstrap");

        outcome.ComparedPlans.ShouldBeGreaterThan(0);
    }

    /// <summary>With this seed, the first visit is more than four hours after the fault.</summary>
    private static History WithLateOperator(int masters, string episodes) =>
        Script.Of(masters, episodes, moreSpec: "") with { Seed = 2 };
}
