using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Tests.Clusters.Specs;

public sealed class FirewallRulesTests
{
    [Theory]
    [InlineData("{ports: 9100, cidrs: 203.0.113.7}", "worker: TCP 9100 from 203.0.113.7/32")]
    [InlineData("{nodes: All, protocol: ICMP, cidrs: [10.0.0.0/8]}", "master: ping from 10.0.0.0/8; worker: ping from 10.0.0.0/8")]
    [InlineData("{protocol: udp, ports: [30000 – 32767], cidrs: 10.0.0.0/8}", "worker: UDP 30000-32767 from 10.0.0.0/8")]
    [InlineData("{ports: 30079-30081, cidrs: 10.0.0.0/8}", "worker: TCP 30079 from 10.0.0.0/8; worker: TCP 30081 from 10.0.0.0/8")]
    [InlineData("{nodes: masters, ports: 2379-2381, cidrs: 10.0.0.0/8}", "master: TCP 2381 from 10.0.0.0/8")]
    [InlineData("{ports: [80, 81, 81], cidrs: 0.0.0.0/0}", "worker: TCP 81 from 0.0.0.0/0")]
    public void A_rule_opens_its_ports_once_and_leaves_out_the_closed_ones(string rule, string added) =>
        string.Join("; ", Rules($"access: {{firewallRules: [{rule}]}}").Except(Rules(""))).ShouldBe(added);

    [Fact]
    public void Every_fault_is_reported_with_its_path()
    {
        const string Yaml = """
            access:
              firewallRules:
              - {nodes: gpu, protocol: gre, cidrs: [10/8]}
              - {ports: [0, 65536, 90-80, 010, "80,443"]}
              - {nodes: all, ports: 2379-2380, cidrs: 10.0.0.0/8}
              - {protocol: icmp, ports: 8, cidrs: 10.0.0.0/8, port: 1}
              - {ports: "8\n", cidrs: 10.0.0.0/8}
            """;
        Faults(Yaml).Select(path => path.Replace("access.firewallRules", "")).ShouldBe(
        [
            "[0].nodes", "[0].protocol", "[0].cidrs[0]", "[1].cidrs", "[1].ports[0]", "[1].ports[1]", "[1].ports[2]", "[1].ports[3]",
            "[1].ports[4]", "[2].ports[0]", "[3].port", "[3].ports", "[4].ports", "[4].ports[0]",
        ], ignoreOrder: true);
    }

    [Fact]
    public void A_stored_spec_keeps_its_rules_also_without_its_text()
    {
        var resolved = ResolvedSpec.OfNewCluster("access: {firewallRules: [{ports: [9100], cidrs: [10.0.0.0/8]}]}", "demo");
        var written = new StoredSpec("demo", "a: [", resolved.Resolved, "").ToYaml();
        SpecChanges.Between(resolved.Spec, ClusterSpecReader.Read(written, "demo")).ShouldBeEmpty();
        SpecChanges.ForAdmins(resolved.Spec, new() { Name = "demo" }).ShouldBe(["access.firewallRules"]);
    }

    private static IEnumerable<string> Faults(string yaml) =>
        Should.Throw<ConfigurationException>(() => ClusterSpecReader.Read(yaml, "demo")).Faults.Select(fault => fault.Path);

    private static List<string> Rules(string yaml) =>
        [.. TestPlans.Plan(yaml).Groups.SelectMany(group => group.Rules.Select(rule => $"{ClusterPlan.Word(group.Role)}: {rule.Description}"))];
}
