using System.Text.Json.Nodes;
using k8s.Models;
using Masterplan.Activities.Kubernetes.Workloads;
using Masterplan.Activities.Nodes.Drains;
using Masterplan.Activities.Tests.Kubernetes;

namespace Masterplan.Activities.Tests.Nodes.Drains;

public sealed class LastReplicaRuleTests
{
    private static readonly WorkloadId Web = new("StatefulSet", "shop", "web");
    private static readonly DateTimeOffset Now = DateTimeOffset.UnixEpoch;

    /// <summary>A ready pod is here, taken by another drain, or elsewhere. A misfit does not match this node either.</summary>
    [Theory]
    [InlineData("here", null)]
    [InlineData("here elsewhere", null)]
    [InlineData("here here here", "web-2")]
    [InlineData("here starting", "web-0")]
    [InlineData("here crashing", "web-0")]
    [InlineData("here missing", "web-0")]
    [InlineData("here taken", "web-0")]
    [InlineData("here taken elsewhere", null)]
    [InlineData("here unscheduled", null)]
    [InlineData("unscheduled missing here", null)]
    [InlineData("here unscheduled starting", "web-0")]
    [InlineData("here misfit", "web-0")]
    [InlineData("here misfit", null, true)]
    [InlineData("here starting", "web-0", true)]
    public void The_last_working_replica_stays_unless_the_plan_announces_the_gap(
        string states, string? kept, bool isForGood = false)
    {
        var pods = states.Split(' ').Select(Pod).ToList();
        var byState = pods.ToLookup(pod => pod.Spec.NodeName);
        var replicas = Replicas(pods.Count).With(pods.Except(byState["missing"]), Now);
        var rule = new LastReplicaRule(FakeKubernetes.NewNode("here"), isForGood);

        var last = rule.Keep(replicas, [.. byState["here"]], byState["taken"].Select(pod => pod.Uid()).ToHashSet());

        (last?.Name()).ShouldBe(kept);
    }

    [Theory]
    [InlineData(50, false)]
    [InlineData(99, true)]
    public void A_large_workload_is_judged_without_its_pods(int taken, bool keeps)
    {
        var rule = new LastReplicaRule(FakeKubernetes.NewNode("here"), IsForGood: false);
        var uids = Enumerable.Range(1, taken).Select(number => $"{number}").ToHashSet();

        (rule.Keep(Replicas(100), [Pod("here", 0)], uids) is not null).ShouldBe(keeps);
    }

    [Fact]
    public void The_last_of_overlapping_turns_waits_for_all_replicas_that_are_still_desired()
    {
        var first = new Move(Web, "one", ["a"]) { Before = 3 };
        var moved = new MovedWorkloads().With(first).With(new(Web, "two", ["b"]) { Before = 2 });
        var second = moved.Moves[1];

        moved.Expected(first, desired: 3).ShouldBe(2);
        moved.Without(first).Expected(second, desired: 3).ShouldBe(3);
        moved.Without(first).Expected(second, desired: 9).ShouldBe(3);
        moved.Without(first).Expected(second, desired: 1).ShouldBe(1);
    }

    private static LiveReplicas Replicas(int count) => new(Web, new()
    {
        ["spec"] = new JsonObject { ["replicas"] = count },
        ["status"] = new JsonObject { ["availableReplicas"] = count },
    });

    private static V1Pod Pod(string state, int number)
    {
        V1PodCondition condition = state switch
        {
            "unscheduled" or "misfit" => new() { Type = "PodScheduled", Status = "False" },
            "starting" => new() { Type = "Ready", Status = "False" },
            _ => new() { Type = "Ready", Status = "True" },
        };
        var container = new V1ContainerStatus
        {
            State = new() { Running = new() { StartedAt = Now.UtcDateTime } },
            LastState = new() { Terminated = state == "crashing" ? new() : null },
        };
        var owner = new V1OwnerReference { Kind = Web.Kind, Name = Web.Name, Controller = true };
        var selector = new Dictionary<string, string> { ["disk"] = "fast" };
        return new()
        {
            Metadata = new() { Name = $"web-{number}", NamespaceProperty = "shop", Uid = $"{number}", OwnerReferences = [owner] },
            Spec = new() { NodeName = state, NodeSelector = state == "misfit" ? selector : null },
            Status = new() { Conditions = [condition], ContainerStatuses = [container] },
        };
    }
}
