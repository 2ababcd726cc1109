using System.Text.Json.Nodes;
using k8s;
using k8s.Models;
using Masterplan.Activities.Workflows.Runbooks;

namespace Masterplan.Activities.Tests.Workflows.Runbooks;

public sealed class ObjectTroubleTests
{
    [Theory]
    [InlineData("""{"waiting": {"reason": "ImagePullBackOff", "message": "not found"}}""", "{}", "ImagePullBackOff: not found")]
    [InlineData("""{"running": {}}""", """{"terminated": {"exitCode": 137, "reason": "OOMKilled"}}""", "exit code 137 (OOMKilled)")]
    [InlineData("""{"terminated": {"exitCode": 1, "reason": "Error"}}""", "{}", "'app' of pod 'web' ended with exit code 1")]
    [InlineData("""{"waiting": {"reason": "ContainerCreating"}}""", "{}", null)]
    public void A_container_that_cannot_start_or_crashes_is_the_cause(string state, string lastState, string? cause)
    {
        var pod = KubernetesJson.Deserialize<V1Pod>($$"""
            {"metadata": {"name": "web"},
             "status": {"containerStatuses": [{"name": "app", "ready": false, "state": {{state}}, "lastState": {{lastState}} }]} }
            """);

        var found = ObjectTrouble.InPod(pod);

        (found is null).ShouldBe(cause is null);
        $"{found}".ShouldContain(cause ?? "");
    }

    [Theory]
    [InlineData("""{"metadata": {"finalizers": ["a/b"]}}""", null)]
    [InlineData("""{"metadata": {"finalizers": ["a/b"], "deletionTimestamp": "2031"}}""", "Its deletion waits for the finalizers a/b")]
    [InlineData("""{"status": {"conditions": [{"type": "ReplicaFailure", "message": "exceeded quota"}]}}""", "exceeded quota")]
    public void A_finalizer_or_a_refused_pod_is_the_cause(string live, string? cause) =>
        ObjectTrouble.InObject(JsonNode.Parse(live)!.AsObject()).ShouldBe(cause);
}
