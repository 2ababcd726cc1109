using k8s.Models;
using Masterplan.Activities.Kubernetes.Marks;

namespace Masterplan.Activities.Tests.Kubernetes.Marks;

public sealed class NodeMarksTests
{
    private static readonly V1Taint NotReady = new() { Key = "node.kubernetes.io/not-ready", Effect = "NoExecute" };

    [Fact]
    public void A_new_node_gets_labels_and_taints_of_its_pool_and_keeps_the_taints_of_others() =>
        Compare("labels: {disk: fast}, taints: ['gpu=true:NoSchedule']", Node([], null, NotReady)).ShouldBe(
            """{"metadata":{"labels":{"disk":"fast","node-role.kubernetes.io/worker":"","masterplan/pool":"gpu"},"annotations":{"masterplan/given":"disk gpu:NoSchedule"},"resourceVersion":"7"},"spec":{"taints":[{"effect":"NoExecute","key":"node.kubernetes.io/not-ready"},{"effect":"NoSchedule","key":"gpu","value":"true"}]}}""");

    [Fact]
    public void A_node_that_has_them_stays_as_it_is() =>
        Compare("labels: {disk: fast}, taints: ['gpu=true:NoSchedule']", Node(new() { ["disk"] = "fast" }, "disk gpu:NoSchedule", NotReady, new() { Key = "gpu", Value = "true", Effect = "NoSchedule" })).ShouldBeNull();

    [Fact]
    public void What_the_spec_no_longer_has_goes_and_what_others_gave_stays() =>
        Compare("count: 1", Node(new() { ["disk"] = "fast", ["team"] = "blue" }, "disk gpu:NoSchedule", NotReady, new() { Key = "gpu", Value = "true", Effect = "NoSchedule" })).ShouldBe(
            """{"metadata":{"labels":{"disk":null},"annotations":{"masterplan/given":null},"resourceVersion":"7"},"spec":{"taints":[{"effect":"NoExecute","key":"node.kubernetes.io/not-ready"}]}}""");

    private static string? Compare(string pool, V1Node node) => NodeMarks.Compare(TestPlans.Plan($"workerPools: [{{name: gpu, {pool}}}]").Node("demo-gpu-1"), node)?.ToJsonString(new() { Encoder = System.Text.Encodings.Web.JavaScriptEncoder.UnsafeRelaxedJsonEscaping });

    private static V1Node Node(Dictionary<string, string> labels, string? given, params V1Taint[] taints) => new()
    {
        Metadata = new()
        {
            ResourceVersion = "7",
            Labels = given is null ? labels : new Dictionary<string, string>(labels) { ["node-role.kubernetes.io/worker"] = "", ["masterplan/pool"] = "gpu" },
            Annotations = given is null ? null : new Dictionary<string, string> { ["masterplan/given"] = given },
        },
        Spec = new() { Taints = taints },
    };
}
