using Masterplan.Operations.Catalog;

namespace Masterplan.Host.Tests.Operations.Catalog;

public sealed class NodeNamesTests
{
    [Theory]
    [InlineData("demo", "worker-2", "demo-worker-2")]
    [InlineData("demo", "gpu-1,demo-worker-2", "demo-gpu-1,demo-worker-2")]
    [InlineData("demo", "prod-worker-2", "prod-worker-2")]
    [InlineData("gpu", "gpu-1,gpu-gpu-2", "gpu-gpu-1,gpu-gpu-2")]
    [InlineData("demo", "", "")]
    public void Only_a_short_name_gets_that_of_the_cluster(string cluster, string typed, string full) =>
        NodeNames.InFull(cluster, typed).ShouldBe(full);
}
