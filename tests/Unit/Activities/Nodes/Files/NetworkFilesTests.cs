using Masterplan.Activities.Nodes.Files;

namespace Masterplan.Activities.Tests.Nodes.Files;

public sealed class NetworkFilesTests
{
    [Fact]
    public void Flannel_reads_the_pod_network_as_in_the_golden_file() =>
        NetworkFiles.FlannelNetwork(TestPlans.Plan().Spec.Network).ShouldBeGolden("flannel-network.json");

    [Fact]
    public void The_mirror_of_all_other_registries_names_no_server()
    {
        var plan = TestPlans.Plan("artifacts: { registries: { _default: 'https://mirror.example.org' } }");
        var hosts = NetworkFiles.Render(TestPlans.Context(plan, plan.Masters[0].Name)).Last();
        hosts.Path.ShouldEndWith("/_default/hosts.toml");
        System.Text.Encoding.UTF8.GetString(hosts.Content.Span).ShouldStartWith("[host.\"https://mirror.example.org\"]");
    }
}
