using System.Text;

namespace Masterplan.Activities.Tests.Clusters.Specs;

public sealed class SecurityGroupsTests
{
    [Theory]
    [InlineData("security-groups.txt", "")]
    [InlineData("security-groups-of-own-networks.txt", "access: {operatorCidrs: [203.0.113.7/32, 198.51.100.0/24], apiCidrs: [203.0.113.0/24], ingressCidrs: [10.0.0.0/8]}\nkubernetes: {apiPort: 8443}\nnetwork: {vxlanPort: 4789}")]
    [InlineData("security-groups-with-cilium.txt", "network: {plugin: cilium, encryption: none}")]
    [InlineData("security-groups-of-version-1.txt", "settingsVersion: 1\nnetwork: {encryption: none}")]
    public void The_rules_of_both_groups_are_as_in_the_golden_file(string golden, string spec)
    {
        var text = new StringBuilder();
        foreach (var group in TestPlans.Plan(spec).Groups)
        {
            text.Append($"{group.Name} ({group.Role})\n");
            foreach (var rule in group.Rules)
                text.Append($"  {rule.Protocol} {rule.StartPort}-{rule.EndPort} from {rule.Network ?? "group " + rule.SourceGroup}: {rule.Description}\n");
        }

        text.ToString().ShouldBeGolden(golden);
    }

    [Fact]
    public void Each_rule_lets_in_either_a_network_or_a_group_and_its_description_is_its_own()
    {
        foreach (var group in TestPlans.Plan().Groups)
        {
            group.Rules.ShouldAllBe(rule => rule.Network == null != (rule.SourceGroup == null));
            group.Rules.Select(rule => rule.Description).ShouldBeUnique();
        }
    }

    [Theory]
    [InlineData("flannel", "worker", "master", new[] { 2380, 12379, 12380, 30080, 30443 })]
    [InlineData("cilium", "worker", "master", new[] { 2379, 2380, 12379, 12380, 30080, 30443 })]
    [InlineData("flannel", "master", "master", new[] { 30080, 30443 })]
    [InlineData("flannel", "master", "worker", new[] { 30080, 30443 })]
    [InlineData("flannel", "worker", "worker", new[] { 30080, 30443 })]
    public void Nodes_reach_all_ports_but_those_of_etcd_and_the_PROXY_protocol(string plugin, string from, string to, int[] closed)
    {
        var plan = TestPlans.Plan($"network: {{plugin: {plugin}, encryption: none}}\naccess: {{apiCidrs: [203.0.113.0/24]}}");
        var rules = plan.Groups.Single(group => group.Name == $"demo-{to}").Rules.Where(rule => rule.SourceGroup == $"demo-{from}").ToList();
        Closed("tcp").ShouldBe(closed);
        Closed("udp").ShouldBeEmpty();

        IEnumerable<int> Closed(string protocol) => Enumerable.Range(1, 65535)
            .Where(port => !rules.Exists(rule => rule.Protocol == protocol && rule.StartPort <= port && port <= rule.EndPort));
    }
}
