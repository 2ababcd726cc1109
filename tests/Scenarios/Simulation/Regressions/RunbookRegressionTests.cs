namespace Masterplan.Scenarios.Simulation.Regressions;

/// <summary>Users' workflows beside Masterplan's operations.</summary>
public sealed class RunbookRegressionTests
{
    private const string MasterRepair = "repair: {masters: true}";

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

    [Fact]
    [Trait("Length", "long")]
    public Task A_runbook_that_fails_after_it_has_lent_the_lock_leaves_no_claim() =>
        Script.WithLateOperator(masters: 3, "cutting-command spec-flag@2 pause#1@3")
            .ShouldReachAsync("pause | bootstrap has succeeded | resume | cutting-command has failed");

    [Theory]
    [Trait("Length", "long")]
    [InlineData("encryption@4 ", "bootstrap has succeeded | Node 'demo-worker-2' did not pass the gate")]
    [InlineData("", "Node 'demo-worker-1' waits at the gate | cutting-command has failed")]
    public Task A_worker_whose_Node_was_deleted_passes_its_gate_only_if_a_bootstrap_has_repaired_it(string bootstrap, string situation) =>
        Script.WithTwoWorkers($"cutting-command {bootstrap}kubectl-delete-node#1@4").ShouldReachAsync(situation);

    [Fact]
    [Trait("Length", "long")]
    public Task A_dead_worker_is_reported_while_a_run_waits_for_its_drain() =>
        Script.WithTwoWorkers("cutting-command worker-hangs#1@1").ShouldReachAsync("hangs | is not Ready, and a run holds it");

    [Fact]
    [Trait("Length", "long")]
    public Task An_operation_is_not_blamed_for_the_drain_of_a_users_workflow() =>
        Script.WithTwoWorkers("rotate-key own-reboot@1")
            .ShouldReachAsync("own-reboot has succeeded | rotation has succeeded");

    [Theory]
    [Trait("Length", "long")]
    [InlineData(1, "cutting-command etcd-full@3", "cutting-command has failed | compaction has succeeded")]
    [InlineData(3, "own-drain maintenance portal-stop-worker", "repair has succeeded | maintenance has succeeded")]
    public Task The_claims_of_a_users_workflow_last_as_long_as_its_run(int masters, string episodes, string situation) =>
        Script.WithLateOperator(masters, episodes).ShouldReachAsync(situation);

    [Theory]
    [Trait("Length", "long")]
    [InlineData("own-reboot", "own-reboot@3 pause@3")]
    [InlineData("own-clean-up", "own-clean-up@8 pause#0@8")]
    public async Task A_teardown_cancels_the_paused_run_of_a_user(string workflow, string strikes)
    {
        var script = Script.WithLateOperator(masters: 1, $"backup {strikes}");
        var teardown = script.Teardown with { Strikes = script.Episodes[0].Strikes };

        var outcome = await (script with { Episodes = [], Teardown = teardown }).ShouldReachAsync($"for the run of {workflow}");

        // A run with a clean-up may end after the teardown.
        outcome.Told().ShouldContain($"{workflow} was cancelled");
    }

    [Fact]
    [Trait("Length", "long")]
    public Task A_fetch_cancels_a_users_run_that_waits_for_the_lock() =>
        Script.Of(masters: 1, "backup; own-runbook#1 cutting-command@4 maintenance@5 second-copy@13")
            .ShouldReachAsync("run cutting-command | cutting-command was cancelled | A second host");

    [Fact]
    [Trait("Length", "long")]
    public Task A_drain_names_the_budget_that_holds_all_replicas_on_its_node() => Script
        .WithTwoWorkers("load#1; own-drain#1; own-reboot budget-blocks@before")
        .ShouldReachAsync("allows no eviction | may not leave | own-reboot has succeeded");

    [Theory]
    [Trait("Length", "long")]
    [InlineData("own-clean-up#1 backup-due@3; restore")]
    [InlineData("backup; own-drain backup@2; restore")]
    public Task A_restore_removes_the_cordon_that_its_backup_has_from_a_users_run(string episodes) =>
        Script.Of(masters: 1, episodes, moreSpec: "").ShouldReachAsync("(during own- | cluster-restore has succeeded");

    [Theory]
    [Trait("Length", "long")]
    [InlineData("rotation", 35, "cluster-rotation")]
    [InlineData("renew", 45, "certificate-renewal")]
    public Task No_master_restarts_beside_one_that_a_suspended_run_has_drained(string operation, int step, string workflow) =>
        Script.WithLateOperator(masters: 3, $"own-runbook#864353502 {operation}@2 etcd-stops#721177441@{step}")
            .ShouldReachAsync($"suspended at 'Reboot node' | has drained 'demo-master-1' | {workflow} has succeeded");

    [Theory]
    [Trait("Length", "long")]
    [InlineData("spec-flag", "cluster-bootstrap")]
    [InlineData("soak", "cluster-upgrade")]
    public Task No_API_server_restarts_beside_a_master_that_a_paused_run_has_drained(string operation, string workflow) =>
        Script.WithLateOperator(masters: 3, $"backup; own-runbook#864353502 pause@33 {operation}@waiting")
            .ShouldReachAsync($"has drained 'demo-master-1' | own-runbook has succeeded | {workflow} has succeeded");
}
