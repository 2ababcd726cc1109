using System.Text.Json.Nodes;
using k8s;
using k8s.Models;
using Masterplan.Activities.Health.Traffic;
using Masterplan.Activities.Health.Usage;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Nodes.Connections;

namespace Masterplan.Activities.Tests.Health.Usage;

public sealed class UsageReadingsTests
{
    private const string Sandbox = "FailedCreatePodSandBox";
    private const string LongLease = "kubernetes: {scheduler: {flags: {leader-elect-lease-duration: 137s}}}";

    private static readonly DateTimeOffset Now = DateTimeOffset.UnixEpoch;

    [Theory]
    [InlineData("demo-master-2_1", 15, 2, "", null)]
    [InlineData("demo-master-2_1", 15, 25, "", null)]
    [InlineData("", 1, 2, "", null)]
    [InlineData("demo-master-2_1", 137, 100, LongLease, null)]
    [InlineData("demo-master-2_1", 15, 31, "", "is not renewed by its holder 'demo-master-2_1'")]
    [InlineData("demo-master-2_1", 15, -900, "", "is not renewed by its holder 'demo-master-2_1'")]
    [InlineData("demo-master-2_1", 900, 2, "", "is held by 'demo-master-2_1' for 900 s instead of 15 s")]
    [InlineData("ghost", 15, 2, "", "is held by 'ghost', which is on no master")]
    public void A_master_must_renew_the_lease(string holder, int seconds, int age, string spec, string? fault)
    {
        var fields = new JsonObject
        {
            ["holderIdentity"] = holder,
            ["leaseDurationSeconds"] = seconds,
            ["renewTime"] = Now.AddSeconds(-age),
        };
        var lease = new JsonObject { ["spec"] = fields };

        LeaderLeases.FaultOf(lease, TestPlans.Plan(spec), "kube-scheduler", Now).ShouldBe(fault);
    }

    /// <summary>Each event is a reason, a count and a message.</summary>
    [Theory]
    [InlineData("containers: []", $"{Sandbox} 2 no runc", true)]
    [InlineData("containers: []", $"{Sandbox} 1 first, {Sandbox} 1 second, SandboxChanged 1 again", true)]
    [InlineData("containers: []", "FailedMount 4 mkdir: no space left on device", true)]
    [InlineData("containers: []", $"{Sandbox} 1 no runc", false)]
    [InlineData("containers: []", $"{Sandbox} 2 no runc, Pulling 1 image", false)]
    [InlineData("containers: []", "FailedMount 4 configmap not found", false)]
    [InlineData("containers: []", "Failed 4 ErrImagePull", false)]
    [InlineData("containers: [], runtimeClassName: a", $"{Sandbox} 2 no runtime", false)]
    [InlineData("containers: [{resources: {limits: {memory: 100m}}}]", $"{Sandbox} 2 killed", false)]
    public void A_pending_pod_accuses_its_node_only_of_the_nodes_faults(
        string spec, string events, bool accuses)
    {
        var history = events.Split(", ").Select(text => text.Split(' ', 3)).Select(words => new JsonObject
        {
            ["type"] = words[0].StartsWith("Failed", StringComparison.Ordinal) ? "Warning" : "Normal",
            ["reason"] = words[0],
            ["count"] = words[1],
            ["message"] = words[2],
        });

        var fault = PendingPods.FaultOfNode(PodOf($"spec: {{{spec}}}"), history, Now.UtcDateTime);

        (fault is not null).ShouldBe(accuses);
    }

    [Theory]
    [InlineData("spec: {}", 61, true)]
    [InlineData("spec: {}", 30, false)]
    [InlineData("spec: {schedulerName: other}", 61, false)]
    [InlineData("spec: {schedulingGates: [{name: a}]}", 61, false)]
    [InlineData("spec: {}\nstatus: {conditions: [{reason: Unschedulable}]}", 61, false)]
    public void The_scheduler_must_react_to_its_own_pods(string pod, int age, bool isIgnored) =>
        PendingPods.IsIgnoredByScheduler(PodOf(pod), TimeSpan.FromSeconds(age)).ShouldBe(isIgnored);

    [Theory]
    [InlineData("ReplicaSet", "500m", 0, "2 Insufficient cpu", 2, "fails")]
    [InlineData("StatefulSet", "0", 0, "2 Too many pods", 2, "fails")]
    [InlineData("ReplicaSet", "500m", 0, "2 Insufficient cpu", 1, "works")]
    [InlineData("ReplicaSet", "64", 0, "2 Insufficient cpu", 2, "works")]
    [InlineData("ReplicaSet", "500m", -1, "2 Insufficient cpu", 2, "works")]
    [InlineData("Job", "500m", 0, "2 Insufficient cpu", 2, "works")]
    [InlineData("ReplicaSet", "500m", 0, "2 Insufficient nvidia.com/gpu", 2, "works")]
    [InlineData("ReplicaSet", "500m", 0, "1 Insufficient cpu, 1 node(s) were unschedulable", 2, "not tested")]
    [InlineData("ReplicaSet", "500m", 0, "2 node(s) were unschedulable", 2, "works")]
    [InlineData("ReplicaSet", "500m", 0, "2 Insufficient cpu", 14, "works", "example.org:8443")]
    [InlineData("ReplicaSet", "500m", 0, "2 Insufficient cpu", 16, "fails", "example.org:8443")]
    public void Workers_are_full_if_an_ordinary_pod_finds_no_room(
        string owner, string cores, int priority, string reasons, int minutes, string result, string scaler = "")
    {
        var pod = PodOf($$"""
            metadata:
              creationTimestamp: "1970-01-01T00:00:00Z"
              ownerReferences: [{kind: {{owner}}, name: web, controller: true}]
            spec: {priority: {{priority}}, containers: [{resources: {requests: {cpu: "{{cores}}"} } }]}
            status: {conditions: [{reason: Unschedulable, message: "0/2 nodes are available: {{reasons}}."}]}
            """);
        var spec = TestPlans.Plan().Spec with { AddOns = new() { Autoscaler = scaler } };

        FullWorkers.Judge(spec, [pod], Now.AddMinutes(minutes).UtcDateTime).Result.ShouldBe(result);
    }

    [Theory]
    [InlineData("0.0.0.0/0", true)]
    [InlineData("203.0.113.0/24", true)]
    [InlineData("203.0.113.0/25", false)]
    [InlineData("198.51.100.0/24", false)]
    public void The_host_asks_only_workers_that_admit_it(string open, bool asks) =>
        WorkerPorts.AdmitsHost(new() { OperatorCidrs = ["203.0.113.0/24"], IngressCidrs = [open] })
            .ShouldBe(asks);

    [Theory]
    [InlineData(PortState.Open, PortState.Open, "works", "works")]
    [InlineData(PortState.Open, PortState.Silent, "works", "fails")]
    [InlineData(PortState.Silent, PortState.Refused, "not tested")]
    internal void A_closed_port_counts_beside_an_open_one(PortState a, PortState b, params string[] results) =>
        WorkerPorts.Judge(80, [("a", a), ("b", b)]).Select(path => path.Result).ShouldBe(results);

    [Theory]
    [InlineData("route", "status 404", "works", "fails")]
    [InlineData("route", "status 502", "works", "fails")]
    [InlineData("route", "status 308", "works", "not tested")]
    [InlineData("route", "status 401", "works", "not tested")]
    [InlineData("load-balancer", "no answer", "works", "fails")]
    [InlineData("load-balancer", "no answer", "fails", "not tested")]
    public void A_visit_does_not_blame_the_cluster_for_its_users(
        string kind, string error, string ofBackend, string result)
    {
        TrafficPath[] paths = [new("a", "b", kind, "fails", error), new("a", "b", Visits.Backend, ofBackend)];
        var results = paths.Select(path => (new TrafficTest("a", "b", path.Kind, ""), path));

        new Visits().Judge([.. results]).ShouldHaveSingleItem().Result.ShouldBe(result);
    }

    private static V1Pod PodOf(string yaml) =>
        KubernetesJson.Deserialize<V1Pod>(YamlObjects.Parse(yaml)[0].ToJsonString());
}
