using System.Collections.Immutable;
using k8s;
using k8s.Models;
using Masterplan.Activities.Health;
using Masterplan.Activities.Health.Traffic;
using Masterplan.Activities.Health.Usage;
using Masterplan.Activities.Kubernetes;
using static Masterplan.Activities.Tests.Health.Snapshots;

namespace Masterplan.Activities.Tests.Health.Usage;

public sealed class UsageRuleTests
{
    [Theory]
    [InlineData("api-address/192.0.2.1", "usage/api-address/192.0.2.1")]
    [InlineData("secret/demo-master-2", "usage/secret/demo-master-2")]
    [InlineData("outbound/demo-worker-1 capacity/", "usage/outbound/demo-worker-1 usage/capacity")]
    [InlineData("log/demo-master-1 log/demo-worker-1", "usage/log")]
    [InlineData("route/demo-worker-1 permission/traefik", "usage/permission/traefik")]
    [InlineData("route/ permission/kube-scheduler", "usage/route usage/permission/kube-scheduler")]
    [InlineData("controller/kube-scheduler leader/kube-scheduler", "usage/leader/kube-scheduler")]
    [InlineData("write/a.example conversion/b.example", "usage/write/a.example usage/conversion/b.example")]
    [InlineData("creation/ write/a.example", "usage/creation usage/write/a.example")]
    [InlineData("extension/v1.example", "usage/extension/v1.example")]
    [InlineData("outside-name/demo-worker-1", "usage/outside-name/demo-worker-1")]
    [InlineData("outside-name/demo-worker-1 outbound/demo-worker-1", "usage/outbound/demo-worker-1")]
    public void Each_cause_is_one_finding_with_a_remedy(string failures, string keys)
    {
        Failing(failures).Keys().ShouldBe(keys);
        Failing(failures).Findings().ShouldAllBe(finding => finding.Remedies.Count > 0);
    }

    [Theory]
    [InlineData("log/demo-worker-1", "node/demo-worker-1")]
    [InlineData("log/demo-master-1", "node/demo-worker-1 usage/log/demo-master-1")]
    [InlineData("api-address/192.0.2.1", "node/demo-worker-1 usage/api-address/192.0.2.1")]
    public void A_failed_node_explains_only_what_needs_it(string failure, string keys) =>
        Failing(failure).WithNotReady(Worker).Keys().ShouldBe(keys);

    [Theory]
    [InlineData("spec: {}", "")]
    [InlineData("spec: {taints: [{key: a, effect: PreferNoSchedule}]}", "")]
    [InlineData("spec: {taints: [{key: a, effect: NoSchedule}]}", "usage/room")]
    [InlineData("spec: {unschedulable: true}", "usage/room")]
    [InlineData("spec: {unschedulable: true}\nmetadata: {annotations: {masterplan/cordoned-by: a}}", "")]
    public void One_worker_must_take_new_pods(string yaml, string keys)
    {
        var node = KubernetesJson.Deserialize<V1Node>(YamlObjects.Parse(yaml)[0].ToJsonString());
        node.Status = Sound.FindNode(Worker)!.Status;
        var nodes = Sound.Nodes.Value!.ToImmutableDictionary().SetItem(Worker, node);

        (Sound with { Nodes = new(nodes) }).Keys().ShouldBe(keys);
    }

    [Theory]
    [InlineData("a.example", "webhook/a.example")]
    [InlineData("b.example", "webhook/b.example usage/write/a.example")]
    public void A_webhook_without_an_endpoint_explains_only_its_own_writes(string dead, string keys) =>
        (Failing("write/a.example") with { DeadWebhooks = new([new(dead, $"'{dead}' is dead.", false)]) }).Keys().ShouldBe(keys);

    [Theory]
    [InlineData("outside-name/demo-master-1", true)]
    [InlineData("outside-name/demo-master-1 outside-name/demo-master-2", true)]
    [InlineData("log/demo-worker-1", false)]
    public void An_old_fault_of_outside_names_stops_no_soak_after_CoreDNS_has_moved(string before, bool passes)
    {
        var problems = Baseline.WithWorkloads(Failing("outside-name/demo-worker-1")).Problems;

        Expectation.Of(problems, Baseline.WithWorkloads(Failing(before)), Tolerance.None).Passes.ShouldBe(passes);
    }

    [Fact]
    public void A_test_without_a_result_is_a_finding()
    {
        var unknown = UsageProbe.PathTo("", UsageKinds.Start).Unknown("No answer.");

        (Sound with { Usage = new([unknown]) }).Keys().ShouldBe("usage/start");
        (Sound with { Usage = new(null, "No answer.") }).Keys().ShouldBe("usage");
    }

    private static ClusterSnapshot Failing(string failures)
    {
        var paths = failures.Split(' ')
            .Select(failure => failure.Split('/'))
            .Select(words => UsageProbe.PathTo(words[1], words[0]).Failed("It fails."));
        return Sound with { Usage = new([.. paths]) };
    }
}
