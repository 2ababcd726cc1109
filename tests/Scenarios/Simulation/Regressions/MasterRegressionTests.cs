namespace Masterplan.Scenarios.Simulation.Regressions;

/// <summary>Masters that fail, move or change.</summary>
public sealed class MasterRegressionTests
{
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
    [InlineData("backup; master-dies master-moves")]
    [InlineData("backup; master-dies master-moves rotation")]
    public Task A_lost_master_beside_a_moved_one_is_recovered(string events) => Script
        .WithLateOperator(masters: 5, events)
        .ShouldReachAsync("dies | restarts with another address | cluster-recovery has succeeded");

    [Theory]
    [Trait("Needs", "time")]
    [InlineData(3, "rotate-key etcd-stops@1",
        "is suspended | An etcd member is down | rotation has succeeded")]
    [InlineData(3, "backup; etcd-stops master-dies#3", "etcd has no quorum | master-replace has succeeded")]
    public Task A_stopped_etcd_member_is_reported(
        int masters, string episodes, string situation) =>
        Script.WithLateOperator(masters, episodes).ShouldReachAsync(situation);

    [Theory]
    [Trait("Length", "long")]
    [InlineData(3, "etcd-stops; etcd-stops upgrade",
        "member is down | stops infra-etcd | upgrade has succeeded")]
    [InlineData(3, "etcd-stops master-replace#1", "An etcd member is down")]
    [InlineData(3, "spec-flag etcd-stops@5", "An etcd member is down | bootstrap has succeeded")]
    public Task A_stopped_etcd_member_is_reported_beside_other_operations(
        int masters, string episodes, string situation) =>
        Script.WithLateOperator(masters, episodes).ShouldReachAsync(situation);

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

    [Fact]
    [Trait("Length", "long")]
    public Task New_masters_that_die_during_a_recovery_are_reported_and_replaced() =>
        Script.WithLateOperator(masters: 3, "backup; masters-lost#1 masters-lost#1@32")
            .ShouldReachAsync("is suspended | A master is out of service | recovery has succeeded");

    [Theory]
    [Trait("Length", "long")]
    [InlineData("backup; master-replace#1 master-moves@10", "is suspended | recovery has succeeded")]
    [InlineData("backup; master-replace master-moves#1@31", "was cancelled | replace has succeeded")]
    public Task A_master_that_moves_during_a_replacement_gets_a_remedy(string episodes, string situation) =>
        Script.WithLateOperator(masters: 3, episodes).ShouldReachAsync(situation);

    [Fact]
    [Trait("Length", "long")]
    public Task A_full_etcd_is_compacted_beside_a_suspended_recovery() =>
        Script.WithLateOperator(masters: 5, "backup; masters-lost etcd-full@3")
            .ShouldReachAsync("is suspended | NOSPACE | compaction has succeeded | recovery has succeeded");

    [Fact]
    [Trait("Length", "long")]
    public Task A_member_that_a_suspended_recovery_waits_for_gets_a_remedy() => Script
        .Of(masters: 3, "backup; masters-lost#22 etcd-stops#1@30", moreSpec: "")
        .ShouldReachAsync("stops infra-etcd | is suspended | Repair the unit | cluster-recovery has succeeded");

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
}
