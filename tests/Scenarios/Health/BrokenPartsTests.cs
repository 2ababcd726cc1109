using Masterplan.Activities.Nodes.Connections;
using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios.Health;

/// <summary>A bootstrap repairs the parts that somebody broke by hand.</summary>
public sealed class BrokenPartsTests
{
    private const string Worker = "demo-worker-1";
    private const string OnlyDns = "addOns: { metricsServer: false, ingress: none, volumes: false, networkPolicies: false }";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_live_sysctl_is_drift_and_is_restored_without_a_restart()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await using var node = await stage.DoorAsync(Worker);
        await RunAsync(node, "sysctl", "-w", "net.ipv4.ip_forward=0");

        (await stage.ShouldRunAsPlannedAsync()).Steps().ShouldBe([$"file: {Worker}: sysctl net.ipv4.ip_forward from 0 to 1"]);
        (await RunAsync(node, "sysctl", "-n", "net.ipv4.ip_forward")).ShouldBe("1\n");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Sysctls_of_the_spec_are_restored_and_a_removed_default_leaves_no_interface_behind()
    {
        const string Inherited = "net.ipv4.conf.eth1/7.forwarding";
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await using var node = await stage.DoorAsync(Worker);
        await ApplyAsync("vm.swappiness: 7, net.ipv4.tcp_rmem: 1 2 3, net.ipv4.conf.default.forwarding: 1");

        await RunAsync(node, "sysctl", "-w", "vm.swappiness=9", $"{Inherited}=0");
        (await stage.ShouldRunAsPlannedAsync()).Steps().ShouldBe([$"file: {Worker}: sysctl vm.swappiness from 9 to 7"]);

        await ApplyAsync("");
        (await RunAsync(node, "sysctl", "-n", Inherited)).ShouldBe("1\n");

        Task ApplyAsync(string sysctls) => stage.ShouldRunAsPlannedAsync(
            "--spec", stage.Write($"masters: {{count: 1}}\nworkers: {{count: 1, sysctls: {{{sysctls}}}}}\n{OnlyDns}"));
    }

    [Theory]
    [Trait("Length", "long")]
    [InlineData("rm /etc/kubernetes/manifests/haproxy.yaml", "haproxy.yaml")]
    [InlineData("cp /etc/hostname /etc/kubernetes/pki/kubelet.crt", "/etc/kubernetes/pki/kubelet.crt")]
    [InlineData("rm /opt/cni/bin/flannel", "/opt/cni/bin/flannel")]
    [InlineData("rm -r /opt/cni/bin", "cni-plugins")]
    [InlineData("rm /opt/bin/kubelet", "/opt/bin/kubelet")]
    [InlineData("rm /etc/sysctl.d/90-kubernetes.conf", "90-kubernetes.conf")]
    [InlineData("sysctl -w net.ipv4.conf.cni0.forwarding=0", "cni0.forwarding")]
    [InlineData("systemctl stop flanneld", "flanneld")]
    [InlineData("systemctl stop kubelet", "kubelet")]
    public async Task A_part_of_a_node_comes_back(string damage, string repair)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await using var node = await stage.DoorAsync(Worker);
        await RunAsync(node, damage.Split(' '));
        await Task.Delay(TimeSpan.FromMinutes(2), stage.Clock, Token);

        string.Join('\n', (await stage.ShouldRunAsPlannedAsync()).Steps()).ShouldContain(repair);
        await stage.ShouldHaveNothingToDoAsync();
        (await stage.KubectlAsync("wait", "-n", "kube-system", "--for=condition=Ready", $"pod/haproxy-{Worker}")).ShouldSucceed();
        (await stage.RunAsync("health", "demo")).ShouldSucceed();
    }

    [Theory]
    [Trait("Length", "long")]
    [InlineData("delete deployment coredns")]
    [InlineData("scale deployment coredns --replicas=0")]
    [InlineData("""patch configmap coredns --type=merge -p {"data":{"Corefile":"cluster.locl"}}""")]
    public async Task An_add_on_comes_back(string damage)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await stage.BootstrapAsync(stage.Spec(more: OnlyDns));
        (await stage.KubectlAsync(["-n", "kube-system", .. damage.Split(' ')])).ShouldSucceed();

        (await stage.ShouldRunAsPlannedAsync()).Steps().ShouldHaveSingleItem().ShouldContain("coredns");
        await stage.ShouldHaveNothingToDoAsync();
        (await stage.RunAsync("health", "demo")).ShouldSucceed();
    }

    private static async Task<string> RunAsync(INode node, params string[] command)
    {
        var result = await node.RunAsync(new(command), Token);
        result.Succeeded.ShouldBeTrue(result.Error);
        return result.Output;
    }
}
