using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Autoscaling;

namespace Masterplan.Host.Tests.Operations.Runs.Reservations;

public sealed class ArbiterTests
{
    private static readonly DateTimeOffset Monday = new(2031, 3, 3, 12, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData("cluster-backup", "cluster-upgrade", RunPace.Working, true)]
    [InlineData("cluster-backup", "etcd-backup", RunPace.Working, true)]
    [InlineData("cluster-backup", "cluster-restore", RunPace.Halted, false)]
    [InlineData("etcd-backup", "master-replace", RunPace.Working, true)]
    [InlineData("etcd-backup", "cluster-backup", RunPace.Halted, true)]
    [InlineData("etcd-backup", "etcd-backup", RunPace.Working, false)]
    [InlineData("etcd-backup", "etcd-backup", RunPace.Halted, true)]
    [InlineData("etcd-backup", "cluster-teardown", RunPace.Working, false)]
    [InlineData("cluster-upgrade", "cluster-backup", RunPace.Halted, true)]
    [InlineData("cluster-restore", "cluster-backup", RunPace.Working, false)]
    [InlineData("cluster-restore", "etcd-backup", RunPace.Working, true)]
    [InlineData("certificate-renewal", "os-maintenance", RunPace.Working, false)]
    [InlineData("certificate-renewal", "os-maintenance", RunPace.Waiting, true)]
    [InlineData("certificate-renewal", "cluster-restore", RunPace.Halted, false)]
    [InlineData("worker-add", "cluster-upgrade", RunPace.Waiting, true)]
    [InlineData("worker-add", "worker-remove", RunPace.Halted, false)]
    [InlineData("worker-remove", "os-maintenance", RunPace.Halted, true)]
    [InlineData("worker-remove", "cluster-upgrade", RunPace.Halted, false)]
    [InlineData("cluster-bootstrap", "os-maintenance", RunPace.Halted, false)]
    [InlineData("etcd-compaction", "cluster-upgrade", RunPace.Working, true)]
    [InlineData("etcd-compaction", "cluster-restore", RunPace.Halted, false)]
    [InlineData("etcd-compaction", "cluster-recovery", RunPace.Halted, true)]
    [InlineData("etcd-compaction", "cluster-recovery", RunPace.Waiting, false)]
    [InlineData("master-replace", "etcd-compaction", RunPace.Halted, true)]
    [InlineData("cluster-restore", "cluster-patch", RunPace.Working, true)]
    [InlineData("worker-repair", "cluster-patch", RunPace.Working, true)]
    [InlineData("cluster-patch", "cluster-patch", RunPace.Halted, false)]
    [InlineData("cluster-teardown", "cluster-patch", RunPace.Working, false)]
    [InlineData("worker-repair", "cluster-upgrade", RunPace.Working, false)]
    [InlineData("worker-repair", "cluster-upgrade", RunPace.Waiting, true)]
    [InlineData("worker-repair", "os-maintenance", RunPace.Halted, true)]
    [InlineData("worker-repair", "cluster-rollback", RunPace.Halted, true)]
    [InlineData("worker-repair", "master-replace", RunPace.Halted, true)]
    [InlineData("worker-repair", "cluster-restore", RunPace.Waiting, false)]
    [InlineData("worker-repair", "cluster-restore", RunPace.Halted, true)]
    [InlineData("worker-repair", "cluster-teardown", RunPace.Halted, false)]
    [InlineData("worker-repair", "worker-repair", RunPace.Halted, false)]
    [InlineData("cluster-rollback", "cluster-upgrade", RunPace.Working, false)]
    [InlineData("cluster-rollback", "master-replace", RunPace.Halted, false)]
    [InlineData("cluster-rollback", "cluster-restore", RunPace.Halted, false)]
    [InlineData("cluster-restore", "cluster-teardown", RunPace.Halted, false)]
    [InlineData("certificate-renewal", "drain-cleanup", RunPace.Halted, true)]
    [InlineData("cluster-upgrade", "a user's workflow", RunPace.Working, true)]
    [InlineData("cluster-teardown", "a user's workflow", RunPace.Halted, true)]
    internal void A_run_starts_only_beside_runs_that_it_cannot_disturb(string starting, string active, RunPace pace, bool starts) =>
        (Work(Run("1", active, pace, [])).Obstacle(starting) is null).ShouldBe(starts);

    [Theory]
    [InlineData("certificate-renewal", true, true)]
    [InlineData("certificate-renewal", false, false)]
    [InlineData("worker-add", true, false)]
    [InlineData("cluster-backup", false, true)]
    public void An_unfinished_bootstrap_keeps_its_nodes(string starting, bool hasMasters, bool starts)
    {
        var work = new ClusterWork(Of(Run("1", "cluster-bootstrap", RunPace.Halted, [])) with { HasMasters = hasMasters, HasWorkers = false });
        (work.Obstacle(starting) is null).ShouldBe(starts);
    }

    [Fact]
    public void A_renewal_that_skips_no_node_does_not_start_beside_a_half_upgraded_one()
    {
        var work = Work(Run("1", "cluster-upgrade", RunPace.Halted, [new("worker", "node-upgrade")])) with { RenewsEveryNode = true };
        work.Obstacle("certificate-renewal").ShouldNotBeNull();
    }

    [Theory]
    [InlineData("master", RunPace.Working, false)]
    [InlineData("master", RunPace.Halted, true)]
    [InlineData("worker", RunPace.Working, true)]
    internal void A_run_that_stopped_at_a_master_does_not_continue_during_a_renewal(string node, RunPace renewal, bool continues)
    {
        var work = Work(Run("1", "os-maintenance", RunPace.Halted, [new(node, "node-reboot")]), Run("2", "certificate-renewal", renewal, []));
        (work.ObstacleToContinue("1") is null).ShouldBe(continues);
    }

    [Theory]
    [InlineData("dead", false)]
    [InlineData("other", true)]
    public void A_run_does_not_continue_while_its_node_is_repaired(string repaired, bool continues)
    {
        var work = Work(
            Run("1", "cluster-upgrade", RunPace.Halted, [new("dead", "node-upgrade")]),
            Run("2", "worker-repair", RunPace.Working, [new(repaired, "repair-replace")]));
        (work.ObstacleToContinue("1") is null).ShouldBe(continues);
    }

    [Theory]
    [InlineData("master-replace", RunPace.Halted, true)]
    [InlineData("cluster-rollback", RunPace.Halted, true)]
    [InlineData("master-replace", RunPace.Working, false)]
    [InlineData("certificate-renewal", RunPace.Halted, false)]
    internal void Only_the_recovery_of_masters_gets_the_lock_of_a_half_configured_one(string asking, RunPace holder, bool gets)
    {
        var situation = Of(Run("1", "cluster-bootstrap", holder, []), Run("2", asking, RunPace.Working, []));
        Arbiter.Decide(new Request.BorrowLock("2", "1/master"), situation).IsYes.ShouldBe(gets);
    }

    [Theory]
    [InlineData("cluster-backup", RunPace.Working, 1, 5)]
    [InlineData("os-maintenance", RunPace.Halted, 1, 5)]
    [InlineData("cluster-upgrade", RunPace.Waiting, 3, 5)]
    [InlineData("cluster-upgrade", RunPace.Working, 3, 3)]
    internal void The_autoscaler_gets_the_limits_that_the_other_run_leaves(string active, RunPace pace, int min, int max)
    {
        var plan = new ClusterPlan(ClusterSpecReader.Read("workers: { count: 3 }", "demo"));
        var pool = plan.Spec.Workers with { Autoscale = new() { Min = 1, Max = 5 } };
        AutoscaledPool.Of(plan, "worker", pool, null, Work(Run("1", active, pace, []))).Limits.ShouldBe((min, max));
    }

    [Fact]
    public void In_a_freeze_the_autoscaler_may_only_add_workers()
    {
        var plan = new ClusterPlan(ClusterSpecReader.Read("workers: { count: 3 }", "demo"));
        var pool = plan.Spec.Workers with { Autoscale = new() { Min = 1, Max = 5 } };
        (AutoscaledPool.Of(plan, "worker", pool, null, Work()) with { IsFrozen = true }).Limits.ShouldBe((3, 5));
    }

    [Theory]
    [InlineData("cluster-rollback", "cluster-upgrade", RunPace.Halted, true)]
    [InlineData("cluster-rollback", "os-maintenance", RunPace.Waiting, true)]
    [InlineData("cluster-rollback", "drain-cleanup", RunPace.Working, true)]
    [InlineData("cluster-rollback", "cluster-bootstrap", RunPace.Halted, false)]
    [InlineData("cluster-rollback", "worker-repair", RunPace.Waiting, false)]
    [InlineData("cluster-restore", "cluster-rollback", RunPace.Halted, true)]
    [InlineData("cluster-restore", "cluster-backup", RunPace.Halted, true)]
    [InlineData("cluster-restore", "drain-cleanup", RunPace.Working, true)]
    [InlineData("worker-repair", "drain-cleanup", RunPace.Working, false)]
    [InlineData("cluster-rollback", "a user's workflow", RunPace.Halted, true)]
    [InlineData("cluster-rollback", "a user's workflow", RunPace.Waiting, false)]
    [InlineData("cluster-restore", "a user's workflow", RunPace.Halted, true)]
    [InlineData("worker-repair", "a user's workflow", RunPace.Halted, false)]
    internal void Recovery_starts_beside_routine_and_cancels_only_what_is_in_its_way(string starting, string active, RunPace pace, bool cancels)
    {
        var verdict = Work(Run("1", active, pace, [])).Ask(starting);
        (verdict.IsYes, verdict.Cancels.Count).ShouldBe((true, cancels ? 1 : 0));
    }

    [Theory]
    [InlineData("cluster-upgrade", RunPace.Halted, "other", true, true)]
    [InlineData("cluster-upgrade", RunPace.Halted, "dead", true, true)]
    [InlineData("os-maintenance", RunPace.Waiting, "dead", false, false)]
    [InlineData("worker-add", RunPace.Halted, "other", true, true)]
    [InlineData("worker-add", RunPace.Waiting, "other", true, false)]
    [InlineData("cluster-backup", RunPace.Working, "other", true, true)]
    internal void A_repair_leaves_a_node_to_the_run_that_holds_it(string active, RunPace pace, string held, bool restarts, bool replaces)
    {
        var situation = Of(Run("1", active, pace, [new(held, "node-upgrade")]));
        Arbiter.Decide(new Request.Repair("2", "dead", Replaces: false), situation).IsYes.ShouldBe(restarts);
        Arbiter.Decide(new Request.Repair("2", "dead", Replaces: true), situation).IsYes.ShouldBe(replaces);
    }

    [Theory]
    [InlineData("1", RunPace.Working, false, false)]
    [InlineData("1", RunPace.Waiting, true, true)]
    [InlineData("1/master", RunPace.Halted, false, true)]
    [InlineData("an ended run", RunPace.Halted, false, false)]
    internal void Only_a_resting_run_lends_its_lock_and_no_repair_waits_for_a_master(string owner, RunPace pace, bool lends, bool repairs)
    {
        var situation = Of(Run("1", "cluster-bootstrap", pace, []), Run("2", "worker-repair", RunPace.Working, []));
        Arbiter.Decide(new Request.BorrowLock("2", owner), situation).IsYes.ShouldBe(lends);
        Arbiter.Decide(new Request.WorkWithoutLock("2", owner), situation).IsYes.ShouldBe(repairs);
    }

    [Theory]
    [InlineData("worker-repair", RunPace.Halted, true)]
    [InlineData("worker-repair", RunPace.Waiting, false)]
    [InlineData("cluster-upgrade", RunPace.Halted, false)]
    [InlineData("cluster-upgrade", RunPace.Waiting, false)]
    internal void A_users_run_lends_its_lock_only_while_halted_and_never_to_routine_work(string asking, RunPace pace, bool lends)
    {
        var situation = Of(Run("1", "a user's workflow", pace, []), Run("2", asking, RunPace.Working, []));
        Arbiter.Decide(new Request.BorrowLock("2", "1"), situation).IsYes.ShouldBe(lends);
        Arbiter.Decide(new Request.WorkWithoutLock("2", "1"), situation).IsYes.ShouldBe(lends);
    }

    [Theory]
    [MemberData(nameof(Operations))]
    public void A_halted_workflow_of_a_user_keeps_its_lock_from_no_operation_that_starts_beside_a_halted_upgrade(string operation)
    {
        var start = new Request.Start(operation, ClusterWorkflows.FootprintOf(operation));
        var besideUpgrade = Arbiter.Decide(start, Of(Run("1", "cluster-upgrade", RunPace.Halted, [])));
        var situation = Of(Run("1", "a user's workflow", RunPace.Halted, []), Run("2", operation, RunPace.Working, []));

        Arbiter.Decide(new Request.BorrowLock("2", "1"), situation).IsYes.ShouldBe(besideUpgrade.IsYes || operation == "worker-remove");
    }

    public static TheoryData<string> Operations =>
        [.. Operation.All.Where(one => one.Footprint.Reach is Reach.Disruptive or Reach.Alone).Select(one => one.Id)];

    [Theory]
    [InlineData("cluster-upgrade", RunPace.Halted, false, true)]
    [InlineData("a user's workflow", RunPace.Halted, false, false)]
    [InlineData("a user's workflow", RunPace.Halted, true, true)]
    [InlineData("a user's workflow", RunPace.Waiting, true, false)]
    internal void A_schedule_starts_only_a_run_that_gets_the_lock(string holder, RunPace pace, bool isRecovery, bool starts)
    {
        var request = new Request.ExpectLock("1", isRecovery);

        Arbiter.Decide(request, Of(Run("1", holder, pace, []))).IsYes.ShouldBe(starts);
        Arbiter.Decide(request, Of()).IsYes.ShouldBeFalse();
    }

    [Theory]
    [InlineData("certificate-renewal", 0)]
    [InlineData("master-replace", 0)]
    [InlineData("cluster-rollback", 1)]
    public void A_halted_removal_of_masters_blocks_only_after_it_has_reserved_them(string starting, int cancels)
    {
        var before = Of(Run("1", "master-remove", RunPace.Halted, []));
        var after = new ClusterWork(before with { ControlPlane = "1" });

        var verdict = new ClusterWork(before).Ask(starting);

        (verdict.IsYes, verdict.Cancels.Count).ShouldBe((true, cancels));
        after.Obstacle(starting).ShouldNotBeNull();
        after.Ask("cluster-restore").Cancels.ShouldHaveSingleItem();
    }

    [Theory]
    [InlineData("worker-2", "worker-1", 1, false)]
    [InlineData("worker-2", "worker-1", 2, true)]
    [InlineData("worker-1", "worker-1", 1, true)]
    [InlineData("worker-1", "master", 1, true)]
    [InlineData("master-2", "master", 5, false)]
    public void Drains_stay_within_the_limit(string node, string drained, int maxUnavailable, bool begins)
    {
        var situation = Of() with { Drains = [new(drained, "1", Monday)], Calendar = new() { MaxUnavailable = maxUnavailable } };
        Arbiter.Decide(new Request.Drain("1", node), situation).IsYes.ShouldBe(begins);
    }

    [Theory]
    [InlineData("cluster-rotation", "master", "2", false)]
    [InlineData("cluster-bootstrap", "master", "2", false)]
    [InlineData("encryption-key-rotation", "master", "2", false)]
    [InlineData("cluster-rotation", "master-2", "2", true)]
    [InlineData("cluster-rotation", "worker-1", "2", true)]
    [InlineData("cluster-rotation", "master", "1", true)]
    [InlineData("cluster-rotation", "master", "ended", true)]
    [InlineData("certificate-renewal", "master", "2", false)]
    [InlineData("master-replace", "master", "2", true)]
    [InlineData("cluster-rollback", "master", "2", true)]
    public void Routine_work_restarts_no_master_beside_a_drained_one(string workflow, string drained, string drainedBy, bool begins)
    {
        var runs = Of(Run("1", workflow, RunPace.Working, []), Run("2", "runbook", RunPace.Halted, []));
        var situation = runs with { Drains = [new(drained, drainedBy, Monday)] };
        Arbiter.Decide(new Request.RestartMaster("1", "master-2"), situation).IsYes.ShouldBe(begins);
    }

    [Theory]
    [InlineData("certificate-renewal", true)]
    [InlineData("cluster-rotation", false)]
    public void Only_a_renewal_passes_a_suspended_reboot_of_a_master(string workflow, bool begins)
    {
        var reboot = Run("2", "os-maintenance", RunPace.Halted, [new("master", "node-reboot")]);
        var situation = Of(Run("1", workflow, RunPace.Working, []), reboot) with { Drains = [new("master", "2", Monday)] };
        Arbiter.Decide(new Request.RestartMaster("1", "master-2"), situation).IsYes.ShouldBe(begins);
    }

    [Theory]
    [InlineData(0, null, false)]
    [InlineData(0, -1, false)]
    [InlineData(0, 0, true)]
    [InlineData(1, null, true)]
    public void Only_an_approval_inside_a_freeze_overrides_it(int day, int? dayOfApproval, bool begins)
    {
        var situation = Of() with { Calendar = new() { Freezes = ["2031-03-03"] }, Now = Monday.AddDays(day) };
        var request = new Request.Disrupt("1") { ApprovedAt = dayOfApproval is { } days ? Monday.AddDays(days) : null };
        Arbiter.Decide(request, situation).IsYes.ShouldBe(begins);
    }

    private static ActiveRun Run(string id, string workflow, RunPace pace, BusyNode[] nodes) => ClusterWorkflows.RunOf(id, workflow, pace, nodes);

    private static Situation Of(params ActiveRun[] runs) => new(runs) { Masters = ["master", "master-2"] };

    private static ClusterWork Work(params ActiveRun[] runs) => new(Of(runs));
}
