using System.Text.Json.Nodes;
using k8s.Models;
using Masterplan.Server.Pages.Clusters;

namespace Masterplan.Host.Tests.Server.Pages;

public sealed class NodeUsageTests
{
    [Theory]
    [InlineData("""{"cpu": "487558163n", "memory": "1048576Ki"}""", "2", "24 25")]
    [InlineData("""{"cpu": "100m", "memory": "3Gi"}""", "1900m", "5 75")]
    [InlineData("""{"cpu": "0", "memory": "0"}""", "2", "0 0")]
    [InlineData("""{"cpu": "100m"}""", "2", " ")]
    [InlineData("""{"cpu": "100m", "memory": "3Gi"}""", "0", " ")]
    public void Usage_is_a_share_of_the_allocatable_resources(string measured, string cores, string expected)
    {
        var allocatable = new Dictionary<string, ResourceQuantity> { ["cpu"] = new(cores), ["memory"] = new("4Gi") };

        var usage = NodeUsage.Of(JsonNode.Parse(measured), allocatable);

        $"{usage?.Cpu} {usage?.Memory}".ShouldBe(expected);
    }
}
