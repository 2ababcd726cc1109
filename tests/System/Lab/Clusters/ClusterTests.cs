using System.Net;
using System.Net.Sockets;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.ControlPlane.Etcd;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Nodes.Reboots;
using Masterplan.Lab.Linux;

namespace Masterplan.Lab.Tests.Clusters;

/// <summary>What a whole cluster on real nodes is and does.</summary>
[Collection(typeof(BuiltClusterCollection))]
[Trait("Length", "long")]
public sealed class ClusterTests(BuiltCluster lab)
{
    private const int CurlTimedOut = 28;

    [LabFact]
    public async Task Ssh_runs_a_command_whose_line_the_logs_show()
    {
        (await lab.Cloud.RunAsync("ssh", "lab", "worker-1", "echo \"hello from $(id -un)\" | systemd-cat; sudo journalctl --sync; exit 7")).ShouldExitWith(7);

        var logs = (await lab.Cloud.RunAsync("logs", "lab", "worker-1", "--since", "10m")).ShouldExitWith(0);

        logs.Lines.ShouldContain(line => line.GetProperty("text").GetString()!.EndsWith("hello from core", StringComparison.Ordinal));
    }

    [LabFact]
    public async Task Stand_ins_refuse_what_the_real_programs_refuse()
    {
        const string kubelet = "/opt/bin/kubelet";
        await RefusesAsync("unknown flag: --pod-infra-container-image", kubelet, "--pod-infra-container-image=pause");
        await RefusesAsync("open /nowhere: no such file or directory", kubelet, "--config=/nowhere");
        await RefusesAsync("is not allowed to modify node \"another\"", kubelet, "--kubeconfig=/etc/kubernetes/kubelet.conf", "--hostname-override=another");
        await RefusesAsync("flag provided but not defined: -kubeconfig", "/opt/bin/flanneld", "--kubeconfig=x");
        await RefusesAsync("required flag(s) \"etcd-servers\" not set", "/opt/images/kube-apiserver", "--secure-port=1");
        await RefusesAsync("invalid configuration", "/opt/images/kube-scheduler", "--kubeconfig=/etc/kubernetes/audit-policy.yaml");
        await RefusesAsync("no kind \"KubeletConfiguration\" is registered", "/opt/images/kube-proxy", "--config=/var/lib/kubelet/config.yaml");
    }

    private async Task RefusesAsync(string why, params string[] argv)
    {
        var (code, _, error) = await lab.Node("lab-master-1").TryAsync(["timeout", "20", .. argv]);
        code.ShouldNotBe(0, why);
        error.ShouldContain(why);
    }

    [LabFact]
    public async Task API_servers_keep_their_objects_in_the_real_etcd()
    {
        var keys = await lab.EtcdctlAsync(EtcdCluster.Kubernetes, "get", "--prefix", "--keys-only", "/registry/core/nodes/");
        keys.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(key => key.Split('/')[^1]).ShouldBe(BuiltCluster.Plan.AllNodes.Select(node => node.Name), ignoreOrder: true);
    }

    [LabFact]
    public async Task A_worker_can_change_neither_the_pod_network_nor_the_reboot_lock()
    {
        const string pki = "/etc/flanneld/pki";
        Task<(int Code, string Output, string Error)> AsWorkerAsync(params string[] command) => lab.Node("lab-worker-1").TryAsync(
            ["/usr/lib/etcd/etcdctl", $"--endpoints=https://{lab.AddressOf("lab-master-1")}:2379", $"--cacert={pki}/ca.crt", $"--cert={pki}/client.crt", $"--key={pki}/client.key", .. command]);
        (await AsWorkerAsync("get", WriteFlannelNetwork.Key)).Output.ShouldContain("10.244.0.0/16");
        foreach (var command in new[] { new[] { "put", WriteFlannelNetwork.Key, "{}" }, ["put", RebootSemaphore.Key, "{}"], ["get", RebootSemaphore.Key], ["user", "add", "another", "--no-password"], ["auth", "disable"] })
            (await AsWorkerAsync(command)).Error.ShouldContain("permission denied");
    }

    [LabFact]
    public async Task Nodes_reach_any_port_of_each_other_and_only_they_reach_the_metadata_server()
    {
        var (master, worker) = (lab.Node("lab-master-1"), lab.Node("lab-worker-1"));
        await worker.RunAsync("systemd-run", "--quiet", "--collect", "--unit=exporter", "socat", "TCP-LISTEN:9100,fork,reuseaddr", "SYSTEM:echo metrics");
        (await master.RunAsync("socat", "-", $"TCP:{lab.AddressOf("lab-worker-1")}:9100,connect-timeout=60,retry=900,interval=0.2")).Trim().ShouldBe("metrics");
        await worker.RunAsync("systemctl", "stop", "exporter");

        var manifest = Path.Combine(lab.Cloud.Folder, "curious.yaml");
        await File.WriteAllTextAsync(manifest, Pod("curious", "lab-worker-1", "[sleep, infinity]"));
        await lab.KubectlAsync("apply", "-f", manifest);
        await lab.KubectlAsync("wait", "--for=condition=Ready", "--timeout=3m", "pod/curious");
        string[] inPod = ["ip", "netns", "exec", await lab.KubectlAsync("get", "pod", "curious", "-o", "jsonpath={.metadata.uid}")];
        string[] read = ["curl", "--silent", $"http://{Metadata.Address}/1.0/user-data"];
        (await worker.RunAsync([.. read, "--max-time", "60"])).ShouldContain("ignition");
        (await worker.RunAsync([.. inPod, "ping", "-c", "1", "-W", "60", Switch.Address])).ShouldContain("1 received");
        (await worker.TryAsync([.. inPod, .. read, "--max-time", "2"])).Code.ShouldBe(CurlTimedOut);
        await lab.KubectlAsync("delete", "-f", manifest);
    }

    [LabFact]
    public async Task Ports_answer_to_those_only_whom_the_security_groups_name()
    {
        await Task.WhenAll(BuiltCluster.Plan.AllNodes.SelectMany(node => new[]
        {
            ShouldBeOpenAsync(node.Role == NodeRole.Master ? [22, 6443] : [22, 80, 443], ports => OpenAsync(Switch.Address, node, ports), node.Name),
            ShouldBeOpenAsync(node.Role == NodeRole.Master ? [6443] : [80, 443], ports => OpenAsync(Switch.Outsider, node, ports), node.Name),
        }));

        // One worker after the other, because each port takes a process.
        foreach (var worker in BuiltCluster.Plan.Workers)
        {
            await Task.WhenAll(BuiltCluster.Plan.Masters.Select(master => ShouldBeOpenAsync(
                [22, 2379, 6443, 10250], ports => OpenFromNodeAsync(worker.Name, lab.AddressOf(master.Name), ports), $"{worker.Name} to {master.Name}")));
        }
    }

    /// <summary>A closed port stays silent, and so does an open one for a while on a busy machine. So the expected ones are asked again.</summary>
    private static async Task ShouldBeOpenAsync(int[] expected, Func<int[], Task<IReadOnlyList<int>>> probe, string path)
    {
        var open = (await probe(Ports)).ToHashSet();
        open.Except(expected).ShouldBeEmpty(path);
        await LabCluster.UntilAsync($"the ports {string.Join(", ", expected)} of {path} are open", async () =>
        {
            open.UnionWith(await probe([.. expected.Except(open)]));
            return open.SetEquals(expected);
        }, () => Task.FromResult($"Open: {string.Join(", ", open)}."));
    }

    /// <summary>The ports of an address that a node can connect to.</summary>
    private async Task<IReadOnlyList<int>> OpenFromNodeAsync(string node, string address, int[] ports)
    {
        const string script = "for port in \"$@\"; do (timeout 1.5 socat -u /dev/null TCP4:$0:$port 2>/dev/null && echo $port) & done; wait";
        var open = await lab.Node(node).RunAsync(["bash", "-c", script, address, .. ports.Select(port => $"{port}")]);
        return [.. open.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(int.Parse).Order()];
    }

    private static readonly int[] Ports = [22, 80, 443, 2379, 2380, 2381, 6443, 10248, 10250, 10256, 10257, 10259, 12379, 12380, 12381, 30080, 30443];

    private static string Pod(string name, string node, string command) =>
        $"apiVersion: v1\nkind: Pod\nmetadata: {{name: {name}, namespace: default}}\nspec:\n  nodeName: {node}\n  containers:\n  - name: {name}\n    image: docker.io/library/debian:12\n    command: {command}\n";

    private async Task<IReadOnlyList<int>> OpenAsync(string from, PlannedNode to, int[] ports)
    {
        var open = await Task.WhenAll(ports.Select(async port => (Port: port, Answers: await AnswersAsync(from, lab.AddressOf(to.Name), port))));
        return [.. open.Where(port => port.Answers).Select(port => port.Port)];
    }

    private static async Task<bool> AnswersAsync(string from, string to, int port)
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        using var patience = new CancellationTokenSource(TimeSpan.FromSeconds(1.5));
        socket.Bind(new IPEndPoint(IPAddress.Parse(from), 0));
        try
        {
            await socket.ConnectAsync(IPAddress.Parse(to), port, patience.Token);
            return true;
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException)
        {
            return false;
        }
    }
}
