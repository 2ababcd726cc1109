using k8s.Models;
using Masterplan.Activities.Upgrades;

namespace Masterplan.Activities.Tests.Upgrades;

public sealed class ContainerdSupportTests
{
    [Theory]
    [InlineData("containerd://2.2.5", 37, 1)]
    [InlineData("containerd://2.1.9+ds1", 38, 1)]
    [InlineData("containerd://2.2.5", 36, 0)]
    [InlineData("containerd://2.3.0", 37, 0)]
    [InlineData("", 37, 0)]
    public void The_oldest_containerd_is_compared_with_the_target(string runtime, int minor, int warnings)
    {
        V1Node[] nodes = [NodeWith("containerd://2.4.0"), NodeWith(runtime)];

        ContainerdSupport.Warnings(nodes, new(1, minor, 0)).Count().ShouldBe(warnings);
    }

    private static V1Node NodeWith(string runtime) =>
        k8s.KubernetesYaml.Deserialize<V1Node>($"status: {{nodeInfo: {{containerRuntimeVersion: '{runtime}'}}}}");
}
