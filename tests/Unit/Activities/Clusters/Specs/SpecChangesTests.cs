using Masterplan.Activities.Clusters.Specs;

namespace Masterplan.Activities.Tests.Clusters.Specs;

public sealed class SpecChangesTests
{
    [Theory]
    [InlineData("", "addOns: {loadBalancers: false}", "addOns.loadBalancers: true -> false")]
    [InlineData("backup: {bucket: old}", "", "backup.bucket: \"old\" -> \"\"")]
    [InlineData("workers: {labels: {a: b, c: d}}", "workers: {labels: {c: d}}", "workers.labels[a]: \"b\" -> (none)")]
    [InlineData("workerPools: [{name: a}, {name: b}]", "workerPools: [{name: b, taints: ['x:NoExecute']}, {name: a}]", "workerPools[b].taints: [] -> [\"x:NoExecute\"]")]
    [InlineData("workers: {kubelet: {maxPods: 50, cpuCFSQuota: true}}", "workers: {kubelet: {maxPods: 7, cpuCFSQuota: true}}", "workers.kubelet.maxPods: 50 -> 7")]
    [InlineData("", "masters: {kubelet: {logging: {verbosity: 4}}}", "masters.kubelet.logging.verbosity: (none) -> 4")]
    [InlineData("workers: {kubelet: {evictionHard: {memory.available: 1Gi}}}", "", "workers.kubelet.evictionHard: {\"memory.available\":\"1Gi\"} -> (none)")]
    [InlineData("", "zone: ch-gva-2\nkubernetes: {version: v1.37.1}", "")]
    public void Only_changed_members_are_listed(string before, string after, string changes) =>
        string.Join('\n', SpecChanges.Between(ClusterSpecReader.Read(before, "demo"), ClusterSpecReader.Read(after, "demo"))).ShouldBe(changes);

    [Fact]
    public void A_certificate_is_shown_by_its_hash()
    {
        var spec = ClusterSpecReader.Read("", "demo");
        var changed = spec with { Access = spec.Access with { Oidc = spec.Access.Oidc with { CertificateAuthority = "a\nb" } } };
        SpecChanges.Between(spec, changed).ShouldBe(["access.oidc.certificateAuthority: \"\" -> (text with SHA-256 7e18f737311b)"]);
    }
}
