using Masterplan.Host.Clusters.Notifications;
using Masterplan.Host.Clusters.Status;

namespace Masterplan.Host.Tests.Notifications;

public sealed class ProblemReportsTests
{
    private static readonly ClusterStatus Well = new()
    {
        Cluster = "demo", Version = "v1.36.5", Zone = "ch-gva-2", Nodes = [], Etcd = [], SecurityGroups = [], Maintenance = [],
        Backup = new(null, null, 24, OverdueHours: 1), CertificateDays = 29,
    };

    [Fact]
    public void Work_that_is_merely_due_is_no_problem() => ProblemReports.Problems(Well).ShouldBeEmpty();

    [Fact]
    public void Each_problem_of_a_cluster_has_its_own_cause()
    {
        var backup = Well.Backup with { OverdueHours = 3, CopyFailure = new(default, "Refused.") };

        ProblemReports.Problems(Well with { Problem = "Unreadable.", Backup = backup, CertificateDays = 20 }).Select(problem => problem.Cause)
            .ShouldBe(["cluster/demo/broken", "cluster/demo/backup", "cluster/demo/bucket", "cluster/demo/certificates"]);
    }
}
