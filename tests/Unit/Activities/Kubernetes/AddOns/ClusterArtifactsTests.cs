using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes.AddOns;
using Masterplan.Activities.Nodes.Files;

namespace Masterplan.Activities.Tests.Kubernetes.AddOns;

public sealed class ClusterArtifactsTests
{
    [Fact]
    public void Every_image_of_every_node_and_add_on_is_listed()
    {
        var plan = TestPlans.Plan();
        var artifacts = ClusterArtifacts.Of(plan, KubernetesVersion.Parse("v1.36.10"));
        var ofNodes = plan.AllNodes.SelectMany(node => NodeConfigurationRenderer.Render(TestPlans.Context(plan, node.Name) with { Version = KubernetesVersion.Parse("v1.36.10") }).StaticPods).Select(pod => pod.Image);
        ofNodes.Except(artifacts.Images).ShouldBeEmpty();
        artifacts.Images.ShouldContain(image => image.Contains("coredns", StringComparison.Ordinal));
        artifacts.Images.ShouldBeUnique();
        artifacts.Binaries.ShouldContain("https://dl.k8s.io/v1.36.10/bin/linux/amd64/kubelet");
    }

    [Theory]
    [InlineData("flannel", 2, 0)]
    [InlineData("cilium", 0, 2)]
    public void Only_the_chosen_pod_network_is_listed(string plugin, int binaries, int images)
    {
        var artifacts = ClusterArtifacts.Of(TestPlans.Plan($"network: {{plugin: {plugin}, encryption: none}}"), KubernetesVersion.Parse("v1.36.10"));
        artifacts.Binaries.Count(url => url.Contains("flannel", StringComparison.Ordinal)).ShouldBe(binaries);
        artifacts.Images.Count(image => image.Contains("cilium", StringComparison.Ordinal)).ShouldBe(images);
    }
}
