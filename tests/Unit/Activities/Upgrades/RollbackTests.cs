using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Upgrades;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Tests.Upgrades;

public sealed class RollbackTests
{
    private const string Old = "v1.36.8";
    private const string New = "v1.37.1";

    [Theory]
    [InlineData(UpgradePhase.Soaking, false, New, Old, Old, false, false)]
    [InlineData(UpgradePhase.Upgrading, true, New, Old, Old, true, true)]
    [InlineData(UpgradePhase.Upgraded, true, New, New, New, true, true)]
    [InlineData(UpgradePhase.Upgraded, true, "v1.36.9", "v1.36.9", "v1.36.9", false, true)]
    [InlineData(UpgradePhase.RollingBack, true, New, Old, Old, true, true)]
    [InlineData(UpgradePhase.RollingBack, true, New, New, New, true, true)]
    [InlineData(UpgradePhase.RollingBack, false, New, Old, Old, false, false)]
    internal void Only_a_newer_minor_without_emulation_needs_a_proof(
        UpgradePhase phase, bool hasLeftSoak, string to, string cluster, string node, bool needsProof, bool changesNodes)
    {
        var record = new UpgradeRecord(phase, Old, to, DateTimeOffset.UnixEpoch) { HasLeftSoak = hasLeftSoak };

        var rollback = Plan(cluster, node, record);

        ($"{rollback.Newest}", $"{rollback.Target}", rollback.NeedsProof, rollback.ChangesNodes).ShouldBe((to, Old, needsProof, changesNodes));
    }

    [Fact]
    public void A_half_done_upgrade_of_an_earlier_release_is_found_by_its_nodes()
    {
        var rollback = Plan(Old, New, record: null);

        ($"{rollback.Target}", rollback.NeedsProof).ShouldBe((Old, true));
    }

    [Fact]
    public void A_record_of_another_version_is_not_trusted() => Should.Throw<ConfigurationException>(
        () => Plan("v1.37.2", "v1.37.2", new(UpgradePhase.Upgraded, Old, New, DateTimeOffset.UnixEpoch))).Message.ShouldContain("--to");

    [Fact]
    public void An_etcd_that_is_too_new_closes_the_way_back() => Should.Throw<ConfigurationException>(
        () => Plan(New, New, null, Old, $"kubernetes: {{ version: {New} }}\netcd: {{ version: v3.7.0 }}")).Message.ShouldContain("etcd.version");

    [Fact]
    public void A_control_plane_never_serves_an_older_minor_than_its_node()
    {
        var soak = new UpgradeRecord(UpgradePhase.Soaking, Old, New, DateTimeOffset.UnixEpoch) { SoakEnds = DateTimeOffset.UnixEpoch };

        $"{soak.BuildOf("demo-master-4", "kube-apiserver", KubernetesVersion.Parse(Old))}".ShouldBe("v1.37.1 as 1.36");
        $"{soak.BuildOf("demo-master-4", "kube-apiserver", KubernetesVersion.Parse(New))}".ShouldBe(New);
    }

    [Fact]
    public void A_soak_refuses_a_flag_of_the_user_that_would_close_the_way_back() =>
        SoakRules.Check(Row(Old, "kubernetes: { apiServer: { flags: { min-compatibility-version: '1.36' } } }"), null, New, "2d")
            .ShouldHaveSingleItem().Path.ShouldBe("kubernetes.apiServer.flags.min-compatibility-version");

    private static Rollback Plan(string cluster, string node, UpgradeRecord? record, string version = "", string spec = "") =>
        Rollback.Of(Row(cluster, spec), [new() { Cluster = "demo", Name = "demo-master-1", Version = node }], record, version);

    private static ClusterRow Row(string version, string spec)
    {
        var resolved = ResolvedSpec.OfNewCluster(spec, "demo");
        return new() { Name = "demo", SpecYaml = spec, Resolved = resolved.Resolved, Version = version, CreatedAt = DateTimeOffset.UnixEpoch };
    }
}
