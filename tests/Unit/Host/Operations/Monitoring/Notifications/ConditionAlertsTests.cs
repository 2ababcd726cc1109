using Masterplan.Activities.Health.Findings;
using Masterplan.Operations.Monitoring.Notifications;
using Masterplan.Operations.Monitoring.Status;

namespace Masterplan.Host.Tests.Operations.Monitoring.Notifications;

public sealed class ConditionAlertsTests
{
    private static readonly ClusterStatus Well = new()
    {
        Cluster = "demo", Version = "v1.36.8", Zone = "ch-gva-2", Nodes = [], Etcd = [], SecurityGroups = [], Maintenance = [],
        Backup = new(null, null, 24, OverdueHours: 1), CertificateDays = 29,
    };

    [Fact]
    public void Work_that_is_merely_due_is_no_problem() => Problems(Well).ShouldBeEmpty();

    [Fact]
    public void Each_problem_of_a_cluster_has_its_own_cause()
    {
        var backup = Well.Backup with { OverdueHours = 3, CopyFailure = new(default, "Refused.") };

        Problems(Well with { Problem = "Unreadable.", Backup = backup, CertificateDays = 20 }).Select(problem => problem.Cause)
            .ShouldBe(["cluster/demo/broken", "cluster/demo/backup", "cluster/demo/bucket", "cluster/demo/certificates"]);
    }

    [Theory]
    [InlineData("disk/a", "True", true)]
    [InlineData("disk/a", "Unknown", false)]
    [InlineData("disk/a", "False", false)]
    [InlineData("ssh", "Unknown", false)]
    [InlineData("disk/b", "True", true)]
    public void An_alert_is_resolved_only_by_what_was_seen(string key, string state, bool isResolved)
    {
        var condition = new Condition(key, "") { State = Enum.Parse<ConditionState>(state), ExplainedBy = "a run" };

        ConditionAlerts.Resolves(Well with { Conditions = [condition] }, "found/demo/disk/a").ShouldBe(isResolved);
    }

    [Theory]
    [InlineData("demo-master-4", false)]
    [InlineData("demo-master-1", true)]
    public void The_alert_of_a_machine_without_a_condition_ends_only_if_its_node_has_left_the_spec(string planned, bool isResolved)
    {
        var status = Well with { Nodes = [new(planned, "master", "192.0.2.4", "", ClusterNode.NotRegistered)] };

        ConditionAlerts.Resolves(status, "found/demo/machine/demo-master-4").ShouldBe(isResolved);
    }

    [Fact]
    public void A_cluster_of_which_nothing_was_seen_is_not_healthy() => Well.Health.ShouldNotBe(HealthVerdict.Healthy);

    private static IEnumerable<Activities.Health.Notifications.Notice> Problems(ClusterStatus status) =>
        ConditionAlerts.Of(status with { Conditions = [.. CareConditions.Of(status)] });
}
