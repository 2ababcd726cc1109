using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes.AddOns;
using Masterplan.Tests.Support;

namespace Masterplan.Activities.Tests.Clusters.Specs;

public sealed class SupportedVersionsTests
{
    [Theory]
    [InlineData(34, new int[0])]
    [InlineData(35, new[] { 6 })]
    [InlineData(36, new[] { 6 })]
    [InlineData(37, new[] { 6, 7 })]
    [InlineData(38, new[] { 6, 7 })]
    [InlineData(39, new int[0])]
    public void A_spec_accepts_the_etcd_versions_that_fit_Kubernetes(int kubernetes, int[] etcd) =>
        Enumerable.Range(5, 4).Where(minor => !ClusterSpecRules.Check(new() { Name = "demo", Kubernetes = new() { Version = $"v1.{kubernetes}.0" }, Etcd = new() { Version = $"v3.{minor}.0" } }).Any()).ShouldBe(etcd);

    [Theory]
    [InlineData("ingress", Pins.Nginx)]
    [InlineData("cluster-autoscaler", Pins.Autoscaler)]
    public void Manifests_and_docs_have_the_stated_version(string addOn, string image)
    {
        var version = image.Split(':', '@')[1];
        string.Concat(AddOnManifests.RenderAll(addOn, TestPlans.Plan())).ShouldContain(image);
        File.ReadAllText(Repository.PathOf("docs", "tasks", "manifests-and-charts.md")).ShouldContain(version.TrimStart('v'));
    }

    [Fact]
    public void The_autoscaler_fits_the_default_Kubernetes() =>
        KubernetesVersion.Parse(Pins.Autoscaler.Split(':', '@')[1]).Minor.ShouldBe(KubernetesVersion.Parse(Pins.Kubernetes).Minor);
}
