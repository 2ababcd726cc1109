using k8s.Models;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Health.Traffic;

namespace Masterplan.Activities.Tests.Health.Traffic;

public sealed class TrafficDiagnosisTests
{
    private const string Worker = "demo-worker-1";

    private static readonly ClusterPlan Plan = TestPlans.Plan();
    private static readonly NodeNetwork Sound = new() { Link = "eth0", Mtu = 1500, Routes = 5, Connections = 9, MostConnections = 100 };

    /// <summary>Each failure is a kind, and parts of the names of its ends.</summary>
    [Theory]
    [InlineData("", "")]
    [InlineData("pod worker-1, full-size worker-1, webhook worker-1, dns, ingress", "pod-network/demo-worker-1")]
    [InlineData("pod worker-2, pod worker-3", "pod-network/demo-worker-3 pod-network/demo-worker-2")]
    [InlineData("pod worker-1 worker-2", "pod-network")]
    [InlineData("pod, webhook, dns", "pod-network")]
    [InlineData("full-size worker-2", "mtu/demo-worker-2")]
    [InlineData("node master-3 master-2, pod master-3 master-2, pod master-3 master-1, service master-1", "node-network/demo-master-3")]
    [InlineData("service worker-2, api worker-2, dns worker-2, ingress worker-2", "kube-proxy/demo-worker-2")]
    [InlineData("dns, dns-server", "dns")]
    [InlineData("dns", "dns")]
    [InlineData("dns worker-3", "dns/demo-worker-3")]
    [InlineData("api worker-3", "api/demo-worker-3")]
    [InlineData("ingress worker-3", "ingress/demo-worker-3")]
    [InlineData("ingress", "ingress")]
    [InlineData("pod worker-3, service worker-3, dns-server", "pod-network/demo-worker-3 kube-proxy/demo-worker-3 dns")]
    public void The_pattern_names_node_and_part(string failures, string keys) =>
        string.Join(' ', Faults(failures, Sound).Select(fault => fault.Key["traffic/".Length..])).ShouldBe(keys);

    [Fact]
    public void Evidence_decides_between_two_nodes_and_gives_the_remedy()
    {
        const string Pair = "pod worker-1 worker-2";
        Remedy(Pair, Sound with { Routes = 4 }).ShouldBe("systemctl restart flanneld");
        Remedy(Pair, Sound with { DroppingRules = ["raw PREROUTING -j DROP"] }).ShouldBe("iptables -t raw -D PREROUTING -j DROP");
        Remedy("full-size worker-1 worker-2", Sound with { Mtu = 1300 }).ShouldBe("ip link set eth0 mtu 1500");
        Remedy("", Sound with { NotForwarding = ["flannel.1"] }).ShouldBe("sysctl -q -w net.ipv4.conf.flannel/1.forwarding=1");
        Remedy("", Sound with { Connections = 99 }).ShouldBe("sysctl -q -w net.netfilter.nf_conntrack_max=131072");
        Remedy(Pair, Sound with { RejectingRoutes = ["blackhole 10.244.4.8/29"] }).ShouldBe("ip route del blackhole 10.244.4.8/29");
        Remedy("service worker-1", Sound).ShouldBe($"stop kube-proxy on {Worker}");
        Remedy("ingress worker-1", Sound).ShouldBe("bootstrap demo");
        Remedy("", Sound with { LacksPodAddresses = true }).ShouldContain("/var/lib/cni/networks");

        static string Remedy(string failures, NodeNetwork facts) =>
            string.Join(' ', Faults(failures, facts).Single().Remedies[0].Commands[0]).Replace($"ssh demo {Worker} -- sudo ", "");
    }

    [Fact]
    public void A_rule_with_shell_syntax_gets_no_command() =>
        Faults("pod worker-1", Sound with { DroppingRules = ["raw PREROUTING --comment \"a; b\" -j DROP"] })
            .Single().Remedies.Single().Commands.ShouldBeEmpty();

    [Fact]
    public void Only_a_path_without_an_excuse_is_unknown()
    {
        var path = ProbePods.PathOf(Worker);
        TrafficDiagnosis.Of(Plan, new([path.Skipped("A policy forbids it.")]), Restart).ShouldBeEmpty();
        TrafficDiagnosis.Of(Plan, new([path.Unknown("No answer."), path]), Restart).Single().State.ShouldBe(ConditionState.Unknown);
    }

    [Fact]
    public void A_node_has_as_many_tests_among_100_workers_as_among_10() =>
        CountTests(TestPlans.Plan("workers: {count: 100}")).ShouldBe(CountTests(TestPlans.Plan("workers: {count: 10}")));

    [Fact]
    public void Each_path_of_the_matrix_is_sent_and_its_failure_alone_names_the_node()
    {
        foreach (var cell in NetworkMatrix.Cells.Where(cell => cell.Kind is not (PathKinds.DnsServer or PathKinds.Webhook)))
        {
            var fault = Faults($"{cell.Kind} worker-2", Sound).ShouldHaveSingleItem(cell.Kind);

            (fault.Part, fault.Node).ShouldBe((cell.Part, "demo-worker-2"), cell.Kind);
        }
    }

    [Fact]
    public void A_node_without_source_ports_is_the_only_fault() =>
        Faults("node worker-1, service worker-1, dns-server, ingress worker-1", Sound with { LacksSourcePorts = true })
            .ShouldHaveSingleItem().Key.ShouldBe($"traffic/source-ports/{Worker}");

    [Theory]
    [InlineData("", "no answer", false)]
    [InlineData("delay 1999", "no answer", false)]
    [InlineData("delay 80, delay 2000", "no answer", true)]
    [InlineData("delay 2000", "Connection timed out", true)]
    [InlineData("delay 2000", "Connection refused", false)]
    [InlineData("delay 2000, drops raw PREROUTING -j DROP", "no answer", false)]
    [InlineData("silent, reached", "no answer", true)]
    [InlineData("silent", "no answer", false)]
    public void A_timeout_on_a_busy_node_is_unknown(string facts, string error, bool isUnknown)
    {
        var lines = facts.Split(", ").Select(line => line.Split(' ', 2)).ToLookup(words => words[0], words => words[^1]);
        var node = NodeNetwork.Of(lines) with { IsSilent = lines.Contains("silent") };
        var other = new TrafficPath("c", "b", PathKinds.Node, lines.Contains("reached") ? TrafficPath.Works : TrafficPath.Fails);
        var reading = new TrafficReading([other]) { Nodes = new Dictionary<string, NodeNetwork> { ["a"] = Sound, ["b"] = node } };

        reading.UnlessBusy(new("a", "b", PathKinds.Node, TrafficPath.Fails, error)).IsUnknown.ShouldBe(isUnknown);
        reading.UnlessBusy(new("b", "a", PathKinds.Node, TrafficPath.Fails, error)).IsUnknown.ShouldBe(isUnknown);
        reading.UnlessBusy(new("a", "kube-dns", PathKinds.Dns, TrafficPath.Fails, error), "b").IsUnknown.ShouldBe(isUnknown);
    }

    private static int CountTests(ClusterPlan plan) => new NetworkMatrix(plan, Targets(plan)).AllTestsOf(Worker).Count();

    private static string Restart(string node, string pod) => $"stop {pod} on {node}";

    private static List<Condition> Faults(string failures, NodeNetwork ofWorker)
    {
        var targets = Targets(Plan);
        var patterns = failures.Split(", ").Select(failure => failure.Split(' ')).ToList();
        var paths =
            from test in targets.Nodes.SelectMany(new NetworkMatrix(Plan, targets) { ProbeService = "10.96.0.9" }.AllTestsOf)
            let fails = patterns.Exists(words => words[0] == test.Kind && words.Skip(1).All($"{test.From} {test.To}".Contains))
            select new TrafficPath(test.From, test.To, test.Kind, fails ? TrafficPath.Fails : TrafficPath.Works);
        var nodes = targets.Nodes.ToDictionary(node => node, node => node == Worker ? ofWorker : Sound);
        return [.. TrafficDiagnosis.Of(Plan, new([.. paths]) { Nodes = nodes }, Restart).Where(one => one.State != ConditionState.True)];
    }

    private static TrafficTargets Targets(ClusterPlan plan)
    {
        var nodes = plan.AllNodes.Select(node => new V1Node { Metadata = new() { Name = node.Name } });
        return new(plan, nodes, [.. plan.AllNodes.Select(node => PodOn(node.Name))], [PodOn(Worker)], []);

        static V1Pod PodOn(string node) => new()
        {
            Metadata = new() { Name = "pod", NamespaceProperty = "masterplan-probe" },
            Spec = new() { NodeName = node },
            Status = new() { PodIP = "10.244.0.2", Conditions = [new() { Type = "Ready", Status = "True" }] },
        };
    }
}
