using Masterplan.Activities.Clusters.Specs;
using Masterplan.Operations.Monitoring.Doctor;

namespace Masterplan.Host.Tests.Operations.Monitoring.Doctor;

public sealed class NetworkCheckTests
{
    /// <summary>Exoscale has deprecated private networks.</summary>
    [Theory]
    [InlineData("flannel", false)]
    [InlineData("flannel", true)]
    [InlineData("cilium", false)]
    [InlineData("cilium", true)]
    public void The_remedy_for_plain_text_is_WireGuard_and_no_private_network(string plugin, bool isBuilt)
    {
        var spec = new ClusterSpec { Network = new() { Plugin = plugin, Encryption = NetworkRules.NoEncryption } };

        var remedy = DoctorLine.Of(NetworkCheck.Of(spec, isBuilt)).Remedy.ShouldNotBeNull();

        remedy.ShouldContain("WireGuard", Case.Insensitive);
        remedy.ShouldNotContain("network.private");
    }
}
