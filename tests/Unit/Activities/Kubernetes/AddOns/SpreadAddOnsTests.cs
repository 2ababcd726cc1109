using k8s.Models;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Runtime.Authoring;

namespace Masterplan.Activities.Tests.Kubernetes.AddOns;

public sealed class SpreadAddOnsTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("b", 1)]
    [InlineData("a", 3)]
    public async Task Replicas_on_one_node_are_evicted_until_they_are_apart_or_the_scheduler_insists(string scheduledOn, int evictions)
    {
        await using var host = await StartAsync("a", "a");
        host.Kubernetes.OnEvict = _ =>
        {
            AddReplica(host, scheduledOn);
            return null;
        };

        (await SpreadAsync(host)).ShouldBe(WorkflowSubStatus.Finished);

        host.Kubernetes.Calls.Count.ShouldBe(evictions);
        host.Kubernetes.Pods[0].Metadata.DeletionTimestamp.ShouldBeNull();
    }

    [Theory]
    [InlineData("apart")]
    [InlineData("cordoned")]
    [InlineData("tainted")]
    [InlineData("not ready")]
    public async Task Nothing_is_evicted_if_no_other_worker_is_free(string other)
    {
        await using var host = await StartAsync("a", other == "apart" ? "b" : "a");
        var node = host.Kubernetes.Nodes[1] = FakeKubernetes.NewNode("b", ready: other != "not ready");
        node.Spec.Unschedulable = other == "cordoned";
        node.Spec.Taints = other == "tainted" ? [new() { Key = "gpu", Effect = "NoSchedule" }] : null;

        (await SpreadAsync(host)).ShouldBe(WorkflowSubStatus.Finished);

        host.Kubernetes.Calls.ShouldBeEmpty();
    }

    [Theory]
    [InlineData("node.kubernetes.io/unschedulable")]
    [InlineData("node.kubernetes.io/not-ready")]
    public async Task A_worker_is_free_before_Kubernetes_has_removed_the_taint_of_its_drain(string taint)
    {
        await using var host = await StartAsync("a", "a");
        host.Kubernetes.Nodes[1].Spec.Taints = [new() { Key = taint, Effect = "NoSchedule" }];
        host.Kubernetes.OnEvict = _ =>
        {
            AddReplica(host, "b");
            return null;
        };

        (await SpreadAsync(host)).ShouldBe(WorkflowSubStatus.Finished);

        host.Kubernetes.Calls.ShouldHaveSingleItem();
    }

    [Fact]
    public async Task The_only_ready_replica_is_not_evicted()
    {
        await using var host = await StartAsync("a", "a");
        host.Kubernetes.Pods[0].Status.Conditions = [];

        (await SpreadAsync(host)).ShouldNotBe(WorkflowSubStatus.Finished);

        host.Kubernetes.Calls.ShouldBeEmpty();
    }

    private static async Task<TestHost> StartAsync(params string[] replicas)
    {
        var host = await TestHost.StartAsync();
        await host.Registry.AcceptAsync("demo", "masters: {count: 1}\naddOns: {ingress: none, volumes: false}", Token);
        await host.Ledger.RecordAsync("demo", ResourceKinds.Instance, "demo-master-1", "run", "id", "192.0.2.1", cancellationToken: Token);
        host.Kubernetes.Nodes.AddRange(FakeKubernetes.NewNode("a"), FakeKubernetes.NewNode("b"));
        foreach (var node in replicas)
            AddReplica(host, node);
        return host;
    }

    private static void AddReplica(TestHost host, string node)
    {
        var pods = host.Kubernetes.Pods;
        host.Kubernetes.AddPod($"coredns-{pods.Count}");
        pods[^1].Metadata.CreationTimestamp = DateTime.UnixEpoch.AddMinutes(pods.Count);
        pods[^1].Spec = new V1PodSpec { NodeName = node, Containers = [] };
        pods[^1].Status.Conditions = [new() { Type = "Ready", Status = "True" }];
    }

    private static async Task<WorkflowSubStatus> SpreadAsync(TestHost host) =>
        (await host.EndAsync(await host.RunAsync("Masterplan.SpreadAddOns", ("cluster", "demo"), ("deadline", "00:00:10")))).SubStatus;
}
