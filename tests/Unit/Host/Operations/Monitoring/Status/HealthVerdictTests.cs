using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Health.Findings;
using Masterplan.Operations.Monitoring.Status;
using Masterplan.Operations.Runs;

namespace Masterplan.Host.Tests.Operations.Monitoring.Status;

public sealed class HealthVerdictTests
{
    private static readonly DateTimeOffset Noon = new(2031, 3, 3, 12, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData("etcd/kubernetes/demo-master-1", false, true, false, "changing")]
    [InlineData("etcd/kubernetes/quorum", false, true, false, "changing")]
    [InlineData("etcd/kubernetes/space", true, true, false, "changing")]
    [InlineData("etcd/kubernetes/quorum", true, false, false, "unreachable")]
    [InlineData("etcd/infra/quorum", true, true, false, "degraded")]
    [InlineData("quorum", true, false, false, "unreachable")]
    [InlineData("etcd/kubernetes/quorum", true, false, true, "changing")]
    [InlineData("quorum", true, false, true, "unreachable")]
    public void A_run_does_not_excuse_a_lost_quorum(string key, bool isGrave, bool hasApi, bool isFirstRun, string health)
    {
        var status = new ClusterStatus
        {
            Cluster = "demo", Version = "v1.36.8", Zone = "ch-gva-2", Nodes = [], Etcd = [], SecurityGroups = [], Maintenance = [],
            Backup = new(null, null, 24, 0),
            ApiServer = hasApi ? "https://192.0.2.1" : null,
            CreatedAt = isFirstRun ? Noon : Noon.AddDays(-1),
            Runs = [new("1", WorkflowIds.Bootstrap, "demo", RunLine.UnderWay, 0, Noon, null)],
            Conditions = [new Condition(key, "etcd").Fails("It fails", "It fails.") with { IsGrave = isGrave, ExplainedBy = "1" }],
        };

        status.Health.ShouldBe(health);
        HealthVerdict.IsChanging(status).ShouldBeTrue();
    }
}
