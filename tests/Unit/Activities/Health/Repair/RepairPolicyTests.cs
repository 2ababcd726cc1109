using k8s.Models;
using Masterplan.Activities.Health.Repair;
using Masterplan.Activities.Kubernetes.Marks;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Tests.Health.Repair;

public sealed class RepairPolicyTests
{
    private static readonly DateTimeOffset Noon = new(2026, 12, 24, 12, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData(1, 0, 40, false)]
    [InlineData(1, 1, 1, false)]
    [InlineData(2, 0, 100, true)]
    [InlineData(2, 1, 40, true)]
    [InlineData(2, 3, 40, false)]
    [InlineData(9, 1, 100, false)]
    public void The_brake_holds_above_the_percentage_and_when_all_of_several_are_dead(int dead, int ready, int percent, bool isBraked) =>
        At(0, $"repair: {{ maxUnhealthyPercent: {percent} }}").IsBraked(Health(dead, ready)).ShouldBe(isBraked);

    [Fact]
    public void A_worker_is_due_after_the_stated_time()
    {
        var record = Observed(Health(1, 2));

        At(4).Next(record, Health(1, 2)).ShouldBeNull();
        At(5).Next(record, Health(1, 2))!.Name.ShouldBe("demo-worker-1");
        At(5, "repair: { enabled: false }").Next(record, Health(1, 2)).ShouldBeNull();
    }

    [Fact]
    public void The_time_starts_again_after_the_brake_a_silent_API_and_a_moment_of_health()
    {
        var flapped = new FailedNodes([], [new("demo-worker-1", "down", Noon.AddMinutes(9))], 2);
        foreach (var between in new[] { Health(3, 0), null, Health(0, 3), flapped })
        {
            var record = Observed(Health(1, 2));
            At(9).Observe(record, between);
            At(10).Observe(record, Health(1, 2));

            At(10).Next(record, Health(1, 2)).ShouldBeNull();
            At(15).Next(record, Health(1, 2)).ShouldNotBeNull();
        }
    }

    [Fact]
    public void The_limit_counts_the_last_24_hours()
    {
        var record = Observed(Health(1, 2));
        record.Counted["run"] = Noon;

        At((24 * 60) - 1, "repair: { perDay: 1 }").Next(record, Health(1, 2)).ShouldBeNull();
        At(24 * 60, "repair: { perDay: 1 }").Next(record, Health(1, 2)).ShouldNotBeNull();
    }

    [Fact]
    public void A_failed_repair_waits_an_hour_and_lets_other_workers_go_first()
    {
        var record = Observed(Health(2, 8));
        record.Failed["demo-worker-1"] = new("run", "No quota.", Noon);

        At(59).Next(record, Health(1, 9)).ShouldBeNull();
        At(60).Next(record, Health(1, 9))!.Name.ShouldBe("demo-worker-1");
        At(60).Next(record, Health(2, 8))!.Name.ShouldBe("demo-worker-2");
    }

    [Theory]
    [InlineData(1, 2, "", true, true)]
    [InlineData(1, 0, "", false, true)]
    [InlineData(2, 0, "", false, false)]
    [InlineData(1, 2, "2026-12-24", false, false)]
    public void A_working_machine_is_touched_only_beside_a_ready_worker(int dead, int ready, string freeze, bool ifAlive, bool ifGone)
    {
        var (policy, health) = (At(0, $"maintenance: {{ freezes: [{freeze}] }}"), Health(dead, ready));

        (policy.ObstacleToReboot(health, answers: true) is null).ShouldBe(ifAlive);
        (policy.ObstacleToReplace(health, hasMachine: true) is null).ShouldBe(ifAlive);
        (policy.ObstacleToReboot(health, answers: false) is null).ShouldBe(ifGone);
        (policy.ObstacleToReplace(health, hasMachine: false) is null).ShouldBe(ifGone);
    }

    [Fact]
    public void A_worker_that_a_person_has_cordoned_is_left_alone()
    {
        V1Node[] nodes = [Cordoned("demo-worker-1", []), Cordoned("demo-worker-2", new() { [Cordon.Annotation] = "run" })];

        FailedNodes.Of(TestPlans.Plan().Workers, nodes).Workers.Select(worker => worker.Name).ShouldBe(["demo-worker-2", "demo-worker-3"]);

        static V1Node Cordoned(string name, Dictionary<string, string> annotations) =>
            new() { Metadata = new() { Name = name, Annotations = annotations }, Spec = new() { Unschedulable = true } };
    }

    [Theory]
    [InlineData(3, "`masterplan master-replace demo demo-master-1`")]
    [InlineData(1, "`masterplan recover demo`")]
    public void A_lost_master_is_reported_with_its_command_and_never_repaired(int masters, string command)
    {
        var health = new FailedNodes([new("demo-master-1", "down")], [], 3);
        var (record, notices) = (Observed(health), new RepairNotices(TestPlans.Plan($"masters: {{ count: {masters} }}")));

        notices.Problems(At(4), record, health).ShouldBeEmpty();
        notices.Problems(At(5), record, health).ShouldHaveSingleItem().Message.ShouldContain(command);
        At(5).Next(record, health).ShouldBeNull();
    }

    [Fact]
    public void Every_bad_value_is_refused_with_its_path() =>
        Should.Throw<ConfigurationException>(() => TestPlans.Plan("repair: { afterMinutes: 0, perDay: 0, maxUnhealthyPercent: 101 }"))
            .Faults.Select(fault => fault.Path).ShouldBe(["repair.afterMinutes", "repair.perDay", "repair.maxUnhealthyPercent"]);

    private static RepairPolicy At(int minute, string spec = "") => new(TestPlans.Plan(spec).Spec, Noon.AddMinutes(minute));

    private static FailedNodes Health(int dead, int ready) =>
        new([], [.. Enumerable.Range(1, dead).Select(number => new UnhealthyNode($"demo-worker-{number}", "down"))], ready);

    private static RepairRecord Observed(FailedNodes health)
    {
        var record = new RepairRecord();
        At(0).Observe(record, health);
        return record;
    }
}
