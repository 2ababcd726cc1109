using Masterplan.Activities.Health;
using Masterplan.Activities.Records;
using Masterplan.Host.Clusters.Operations;
using Masterplan.Host.Clusters.Status;

namespace Masterplan.Host.Tests.Clusters;

public sealed class EtcdFindingsTests
{
    private static readonly string[] Masters = ["a", "b", "c"];

    [Theory]
    [InlineData("", "", "")]
    [InlineData("b", "", "etcd/infra/b")]
    [InlineData("b", "b", "")]
    [InlineData("abc", "", "etcd/infra/quorum")]
    [InlineData("abc", "a", "etcd/infra/quorum")]
    [InlineData("abc", "ab", "")]
    public void A_silent_member_is_a_finding_unless_its_master_is_lost(string silent, string lost, string key)
    {
        var outage = Outage.None with { SilentMasters = [.. Masters.Where(lost.Contains)] };

        KeysOf(Look(silent) with { Outage = outage }).ShouldBe(key);
    }

    [Theory]
    [InlineData("cluster-upgrade", RunPace.Working, "a", "")]
    [InlineData("cluster-upgrade", RunPace.Halted, "b", "")]
    [InlineData("cluster-upgrade", RunPace.Halted, "a", "etcd/infra/b")]
    [InlineData("cluster-restore", RunPace.Halted, "a", "")]
    [InlineData("cluster-backup", RunPace.Working, "a", "etcd/infra/b")]
    public void A_run_explains_only_the_members_that_it_may_stop(string workflow, RunPace pace, string node, string key) =>
        KeysOf(Look("b"), ClusterWorkflows.RunOf("1", workflow, pace, [new(node, "a phase")])).ShouldBe(key);

    [Fact]
    public void A_nearly_full_etcd_says_so_although_its_members_are_healthy()
    {
        var etcd = Look("").Etcd[0] with { IsNearlyFull = true };

        var finding = EtcdFindings.OfData("demo", [etcd]).ShouldHaveSingleItem();

        finding.Text.ShouldContain("nearly full");
        finding.Text.ShouldContain("`masterplan compact demo`");
    }

    [Fact]
    public void Damaged_data_leads_to_a_restore()
    {
        var etcd = Look("").Etcd[0] with { HasQuorum = false, IsCorrupt = true };

        var finding = EtcdFindings.OfData("demo", [etcd]).ShouldHaveSingleItem();

        finding.Remedies.ShouldHaveSingleItem().Commands.ShouldHaveSingleItem().ShouldBe(["restore", "demo"]);
    }

    private static ClusterObservation Look(string silent)
    {
        var members = Masters.Select(name => new EtcdView.Member(name, IsLeader: false, !silent.Contains(name), ""));
        return ClusterObservation.Nothing with { Etcd = [new("infra", silent.Length < 2, "", [.. members])] };
    }

    private static string KeysOf(ClusterObservation look, params ActiveRun[] runs) =>
        string.Join(' ', EtcdFindings.OfMembers("demo", look, Masters, runs).Select(finding => finding.Key));
}
