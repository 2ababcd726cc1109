using Masterplan.Rehearsal.Nodes.Traffic;
using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios;

public sealed class TrafficTests
{
    [Fact]
    public async Task A_failure_that_a_policy_may_cause_is_not_tested()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await stage.UntilAsync(async () => !(await stage.RunAsync("status", "demo")).Output.Contains("not tested"));
        (await stage.MachineAsync("demo-worker-1")).Network.Set(NetworkFault.SmallMtu);
        (await FindingsAsync(stage)).ShouldBe(["traffic/mtu/demo-worker-1"]);

        var policy = stage.Write("""
            apiVersion: networking.k8s.io/v1
            kind: NetworkPolicy
            metadata: {name: deny, namespace: masterplan-probe}
            spec: {podSelector: {}}
            """);
        (await stage.KubectlAsync("apply", "-f", policy)).ShouldSucceed();

        (await FindingsAsync(stage)).ShouldBeEmpty();
    }

    [Fact]
    public async Task Without_the_probes_pods_faults_are_still_found_and_doctor_recommends_them()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var spec = stage.Spec(more: "addOns: {trafficProbe: false, metricsServer: false, ingress: none, volumes: false, networkPolicies: false}");
        (await stage.RunAsync("bootstrap", "demo", "--spec", spec)).ShouldSucceed();
        (await FindingsAsync(stage)).ShouldBeEmpty();
        (await stage.RunAsync("doctor", "demo")).Output.ShouldContain("addOns.trafficProbe");

        await stage.InjectAsync("dns-typo");
        (await FindingsAsync(stage)).ShouldBe(["traffic/dns"]);

        await stage.InjectAsync("lost-routes");
        (await FindingsAsync(stage)).ShouldContain("traffic/pod-network/demo-worker-1");
    }

    private static async Task<List<string>> FindingsAsync(Stage stage)
    {
        var status = (await stage.RunAsync("status", "demo")).Summary.Json;
        return [.. status.GetProperty("findings").EnumerateArray().Select(finding => $"{finding.GetProperty("key")}")];
    }
}
