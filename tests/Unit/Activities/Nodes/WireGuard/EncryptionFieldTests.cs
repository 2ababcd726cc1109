using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Tests.Nodes.WireGuard;

public sealed class EncryptionFieldTests
{
    [Theory]
    [InlineData("network: {encryption: ipsec}", "use none or wireguard")]
    [InlineData("network: {encryption: wireguard, plugin: cilium}", "works only with flannel")]
    [InlineData("network: {encryption: wireguard, vxlanPort: 51872}", "needs UDP port 51872")]
    [InlineData("network: {encryption: wireguard}\nsettingsVersion: 2", "needs settingsVersion 3")]
    public void A_spec_in_which_WireGuard_cannot_work_is_refused(string yaml, string problem) =>
        Should.Throw<ConfigurationException>(() => ClusterSpecReader.Read(yaml, "demo")).Message
            .ShouldMatch($"network.encryption: .*{problem}");

    [Theory]
    [InlineData("none", "wireguard", false)]
    [InlineData("none", "none", false)]
    [InlineData("wireguard", "wireguard", false)]
    [InlineData("wireguard", "none", true)]
    public void Only_an_admin_switches_it_off(string before, string after, bool needsAdmin) =>
        (SpecChanges.ForAdmins(SpecWith(before), SpecWith(after)).Count > 0).ShouldBe(needsAdmin);

    private static ClusterSpec SpecWith(string encryption) => ClusterSpecReader.Read($"network: {{encryption: {encryption}}}", "demo");
}
