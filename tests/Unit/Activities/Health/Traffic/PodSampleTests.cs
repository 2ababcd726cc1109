using k8s.Models;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Health.Traffic;
using Masterplan.Activities.Kubernetes;

namespace Masterplan.Activities.Tests.Health.Traffic;

public sealed class PodSampleTests
{
    private const string Home = "demo-worker-2";

    private static readonly ClusterPlan Plan = TestPlans.Plan();
    private static readonly V1Pod Page = Pod("shop", Home, "10.244.2.9");

    [Fact]
    public void In_a_small_cluster_each_node_pings_each_pod_and_asks_each_server()
    {
        V1Pod[] others =
        [
            Pod("shop", Home, "192.0.2.1", isOnHost: true),
            Pod("shop", "a-silent-node", "10.244.9.2"),
        ];

        var tests = SampleOf(Plan).Choose([Page, .. others], turn: 7).ToLookup(test => test.From, test => $"{test.Kind} {test.Address}");

        tests.Count.ShouldBe(Plan.AllNodes.Count());
        tests.ShouldAllBe(ofNode => ofNode.Order().SequenceEqual(new[] { "each-dns 10.244.1.53", "real-pod 10.244.2.9" }));
    }

    [Fact]
    public void An_unready_pod_is_pinged_by_its_own_node() =>
        SampleOf(Plan).Choose([Pod("shop", Home, "10.244.2.10", ready: "False")], turn: 0)
            .Where(test => test.Kind != PathKinds.EachDns).Select(test => (test.From, test.Kind)).ShouldBe([(Home, PathKinds.OwnPod)]);

    [Fact]
    public void In_a_large_cluster_the_sample_is_bounded_and_rotates_over_all_pods()
    {
        var plan = TestPlans.Plan("workers: {count: 100}");
        var pods = Enumerable.Range(0, 5000).Select(n => Pod("shop", plan.Workers[n % 100].Name, $"10.244.{n % 100}.{n / 100}")).ToList();
        var sample = SampleOf(plan);

        var pings = Enumerable.Range(0, 3).Select(n => sample.Choose(pods, 100 * n).FindAll(test => test.Kind == PathKinds.RealPod)).ToList();

        pings[0].CountBy(test => test.From).ShouldAllBe(ofNode => ofNode.Value == PodSample.PodsPerNode || ofNode.Value == PodSample.PodsPerNode + 1);
        pings[0].Where(test => test.From == test.To).DistinctBy(test => test.From).Count().ShouldBe(plan.Workers.Count);
        pings.SelectMany(tests => tests).DistinctBy(test => test.Address).Count().ShouldBe(pods.Count);
    }

    [Theory]
    [InlineData("ingress: [{ports: [{port: 80}]}]", "own-pod")]
    [InlineData("policyTypes: [Ingress]", "own-pod")]
    [InlineData("ingress: [{}]", "real-pod")]
    [InlineData("podSelector: {matchLabels: {app: other}}", "real-pod")]
    public void A_pod_that_a_policy_isolates_is_pinged_only_by_its_node(string policy, string kind)
    {
        var sample = SampleOf(Plan, $"metadata: {{name: a, namespace: shop}}\nspec: {{{policy}}}");

        var pings = sample.Choose([Page], turn: 0).FindAll(test => test.Kind != PathKinds.EachDns);

        pings.Select(test => test.Kind).Distinct().ShouldBe([kind]);
        pings.TrueForAll(test => test.From == Home).ShouldBe(kind == PathKinds.OwnPod);
    }

    /// <summary>The pod is on worker 2, and the first round has failed from master 1. "node" is the network of worker 2 itself.</summary>
    [Theory]
    [InlineData("real-pod", "", "")]
    [InlineData("real-pod", "master-1", "demo-master-1")]
    [InlineData("real-pod", "master-1 worker-1 worker-3", Home)]
    [InlineData("real-pod", "master-1 worker-1 worker-2 worker-3", "")]
    [InlineData("real-pod", "master-1 worker-1 worker-2 worker-3 node", Home)]
    [InlineData("each-dns", "master-1", "demo-master-1")]
    [InlineData("each-dns", "master-1 worker-1 worker-2 worker-3", Home)]
    public void The_other_senders_show_whose_fault_it_is(string kind, string failing, string culprit)
    {
        var results =
            from test in SampleOf(Plan).SecondRound([new("demo-master-1", Home, kind, Page.Status.PodIP, null, Page)])
            let sender = test.Kind == PathKinds.OwnPod ? "node" : test.From["demo-".Length..]
            let result = failing.Split(' ').Contains(sender) ? TrafficPath.Fails : TrafficPath.Works
            select (test, new TrafficPath(test.From, test.To, test.Kind, result));

        var paths = PodSample.Judge(results).ToList();

        string.Concat(paths.Select(path => path.Culprit).Distinct()).ShouldBe(culprit);
        paths.ShouldAllBe(path => path.IsSkipped == (path.Culprit == null));
    }

    private static PodSample SampleOf(ClusterPlan plan, string policy = "")
    {
        var nodes = plan.AllNodes.Select(node => new V1Node { Metadata = new() { Name = node.Name } });
        var probes = plan.AllNodes.Select(node => Pod("masterplan-probe", node.Name, "10.244.0.2"));
        var targets = new TrafficTargets(plan, nodes, [.. probes], [Pod("kube-system", "demo-worker-1", "10.244.1.53")], []);
        return new(targets, new([.. YamlObjects.Parse(policy)], []));
    }

    private static V1Pod Pod(string space, string node, string address, string ready = "True", bool isOnHost = false) => new()
    {
        Metadata = new() { Name = "pod", NamespaceProperty = space },
        Spec = new() { NodeName = node, HostNetwork = isOnHost },
        Status = new() { PodIP = address, Conditions = [new() { Type = "Ready", Status = ready }] },
    };
}
