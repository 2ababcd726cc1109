using System.Text;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Tests.Clusters.Specs;

public sealed class PodSecuritySpecTests
{
    [Fact]
    public void The_level_and_each_namespace_reach_the_API_server_once_and_as_strings()
    {
        var plan = TestPlans.Plan("kubernetes: {podSecurity: {level: Restricted, exemptNamespaces: [kube-system, no, 123, no]}}");
        var file = ControlPlaneFiles.Render(TestPlans.Context(plan, "demo-master-1")).Single(one => one.Path == ControlPlaneFiles.Admission);
        var text = Encoding.UTF8.GetString(file.Content.Span);
        text.ShouldContain("enforce: restricted\n");
        text.ShouldEndWith("namespaces:\n      - kube-system\n      - nginx-ingress\n      - \"no\"\n      - \"123\"\n");
    }

    [Fact]
    public void Values_that_would_stop_an_API_server_are_refused() =>
        Should.Throw<ConfigurationException>(() => TestPlans.Plan("kubernetes: {podSecurity: {level: strict, exemptNamespaces: ['a.b']}}"))
            .Faults.Select(fault => fault.Path).ShouldBe(["kubernetes.podSecurity.level", "kubernetes.podSecurity.exemptNamespaces[0]"]);
}
