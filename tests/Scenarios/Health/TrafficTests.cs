using System.Text.Json;
using Masterplan.Rehearsal.Nodes.Traffic;
using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios.Health;

public sealed class TrafficTests
{
    private const string WithDns = "addOns: {metricsServer: false, ingress: none, volumes: false, networkPolicies: false}";

    [Fact]
    [Trait("Needs", "system")]
    public async Task A_default_deny_policy_hides_no_fault_and_an_untested_path_is_named()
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
        (await FindingsAsync(stage)).ShouldBe(["traffic/mtu/demo-worker-1"]);
        (await stage.MachineAsync("demo-worker-1")).Network.Set(NetworkFault.LostRoutes);
        (await FindingsAsync(stage)).ShouldBe(["traffic/pod-network/demo-worker-1"]);

        await stage.KubectlOfAsync("demo", "-n masterplan-probe delete networkpolicy traffic-probe");

        (await FindingsAsync(stage)).ShouldNotContain("traffic/pod-network/demo-worker-1");
        (await stage.RunPlainAsync("status", "demo")).Output
            .ShouldMatch("Not tested: Pod to pod.*'masterplan-probe/deny' may forbid it");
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

    [Fact]
    public async Task A_missing_program_is_named_and_nothing_else_is_blamed()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        (await stage.RunAsync("bootstrap", "demo", "--spec", stage.Spec(more: WithDns))).ShouldSucceed();
        await stage.UntilAsync(async () => !(await stage.RunAsync("status", "demo")).Output.Contains("not tested"));
        string[] ofAllNodes = ["socat", "dig", "ping", "curl", "nsenter", "ip", "grep", "bash", "timeout", "sudo", "crictl", "systemctl", "find", "cat"];
        var cases = ofAllNodes.Select(program => ("demo-worker-1", program)).Concat([("demo-master-1", "df"), ("demo-master-1", "date")]);

        foreach (var (node, program) in cases)
        {
            var programs = (await stage.MachineAsync(node)).Programs;
            programs.Remove(program);

            var status = await stage.RunAsync("status", "demo");

            status.Output.ShouldContain($"The program {program} is missing");
            KeysOf(status.Summary.Json, "findings").ShouldBe([$"program/{program}/{node}"]);
            status.Summary.Json.GetProperty("conditions").EnumerateArray()
                .Where(condition => $"{condition.GetProperty("kind")}" != "care")
                .ShouldAllBe(condition => $"{condition.GetProperty("state")}" != "false");
            programs.Restore(program);
        }

        (await stage.MachineAsync("demo-master-1")).Programs.Remove("etcdctl");
        var withoutEtcdctl = (await stage.RunPlainAsync("status", "demo")).Output;
        withoutEtcdctl.ShouldContain("etcdctl is missing on 'demo-master-1'");
        withoutEtcdctl.ShouldNotContain("does not answer");
    }

    [Fact]
    public async Task A_path_that_cannot_be_tested_stops_a_gate_although_it_is_older_than_the_run()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        (await stage.RunPlainAsync("ssh", "demo", "demo-worker-1", "--", "bash -c :</dev/tcp/127.0.0.1/22")).ShouldExitWith(1);
        (await stage.RunPlainAsync("ssh", "demo", "demo-worker-1", "--", "mount --bind /dev/null /usr/bin/dig")).ShouldSucceed();

        var stopped = await stage.RunAsync("bootstrap", "demo", "--spec", stage.Spec(more: WithDns));

        stopped.Incidents.ShouldHaveSingleItem().ShouldMatch("did not pass the gate.*The program dig is missing on 'demo-worker-1'");
        (await stage.RunAsync("runs", "skip", stopped.Run)).ShouldSucceed();
    }

    private static List<string> KeysOf(JsonElement status, string list) =>
        [.. status.GetProperty(list).EnumerateArray().Select(condition => $"{condition.GetProperty("key")}")];

    private static async Task<List<string>> FindingsAsync(Stage stage) =>
        KeysOf((await stage.RunAsync("status", "demo")).Summary.Json, "findings");
}
