using Masterplan.Activities.Records;
using Masterplan.Activities.Specs;
using Masterplan.Host.Clusters;
using Masterplan.Host.Clusters.Autoscaling;

namespace Masterplan.Host.Tests.Clusters;

public sealed class RunConflictsTests
{
    private static readonly ClusterProgress Built = new(HasMasters: true, HasWorkers: true);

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
    [InlineData("master-replace", "etcd-compaction", RunPace.Halted, true)]
    [InlineData("cluster-restore", "cluster-patch", RunPace.Working, true)]
    [InlineData("worker-repair", "cluster-patch", RunPace.Working, true)]
    [InlineData("cluster-patch", "cluster-patch", RunPace.Halted, false)]
    [InlineData("cluster-teardown", "cluster-patch", RunPace.Working, false)]
    public void A_run_starts_only_beside_runs_that_it_cannot_disturb(string starting, string active, RunPace pace, bool starts) =>
        (Work(new ActiveRun("1", active, pace, [])).Obstacle(starting) is null).ShouldBe(starts);

    [Theory]
    [InlineData("certificate-renewal", true, true)]
    [InlineData("certificate-renewal", false, false)]
    [InlineData("worker-add", true, false)]
    [InlineData("cluster-backup", false, true)]
    public void An_unfinished_bootstrap_keeps_its_nodes(string starting, bool hasMasters, bool starts)
    {
        var work = Work(new ActiveRun("1", "cluster-bootstrap", RunPace.Halted, [])) with { Built = new(hasMasters, HasWorkers: false) };
        (work.Obstacle(starting) is null).ShouldBe(starts);
    }

    [Fact]
    public void A_renewal_that_skips_no_node_does_not_start_beside_a_half_upgraded_one()
    {
        var work = Work(new ActiveRun("1", "cluster-upgrade", RunPace.Halted, [new("worker", "node-upgrade")])) with { RenewsEveryNode = true };
        work.Obstacle("certificate-renewal").ShouldNotBeNull();
    }

    [Theory]
    [InlineData("master", RunPace.Working, false)]
    [InlineData("master", RunPace.Halted, true)]
    [InlineData("worker", RunPace.Working, true)]
    public void A_run_that_stopped_at_a_master_does_not_continue_during_a_renewal(string node, RunPace renewal, bool continues)
    {
        var work = Work(new("1", "os-maintenance", RunPace.Halted, [new(node, "node-reboot")]), new("2", "certificate-renewal", renewal, []));
        (work.ObstacleToContinue("1") is null).ShouldBe(continues);
    }

    [Theory]
    [InlineData("cluster-backup", RunPace.Working, 1, 5)]
    [InlineData("os-maintenance", RunPace.Halted, 1, 5)]
    [InlineData("cluster-upgrade", RunPace.Waiting, 3, 5)]
    [InlineData("cluster-upgrade", RunPace.Working, 3, 3)]
    public void The_autoscaler_gets_the_limits_that_the_other_run_leaves(string active, RunPace pace, int min, int max)
    {
        var plan = new ClusterPlan(ClusterSpecReader.Read("workers: { count: 3 }", "demo"));
        var pool = plan.Spec.Workers with { Autoscale = new() { Min = 1, Max = 5 } };
        AutoscaledPool.Of(plan, "worker", pool, null, Work(new ActiveRun("1", active, pace, []))).Limits.ShouldBe((min, max));
    }

    [Fact]
    public void In_a_freeze_the_autoscaler_may_only_add_workers()
    {
        var plan = new ClusterPlan(ClusterSpecReader.Read("workers: { count: 3 }", "demo"));
        var pool = plan.Spec.Workers with { Autoscale = new() { Min = 1, Max = 5 } };
        (AutoscaledPool.Of(plan, "worker", pool, null, Work()) with { IsFrozen = true }).Limits.ShouldBe((3, 5));
    }

    private static ClusterWork Work(params ActiveRun[] runs) => new(runs, ["master"], Built);
}
