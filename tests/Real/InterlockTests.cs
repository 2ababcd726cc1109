using System.Text.Json.Nodes;
using Masterplan.Exoscale.Instances;
using Masterplan.Lab.Linux;
using Masterplan.Lab.Tests;
using Masterplan.Real.Harness;
using Masterplan.Real.Watching;

namespace Masterplan.Real;

/// <summary>The world changes between a check and its act.</summary>
[Trait("Length", "long")]
public sealed class InterlockTests(RealCluster cluster) : RealTests(cluster)
{
    private const string Nft = "crictl exec $(crictl ps --quiet --name kube-proxy) nft";
    private const string First = $"{Name}-master-1";
    private const string Second = $"{Name}-master-3";

    [RealFact]
    public Task Replacement_waits_for_a_second_master() => StopSecondMasterDuringAsync("master-replace", Name, First, "--yes");

    [RealFact]
    public async Task Reboot_waits_for_a_second_master()
    {
        await Cluster.BuildOnceAsync();
        await Lab.Cloud.Node(First).RunAsync("touch", "/run/reboot-required");
        await StopSecondMasterDuringAsync("maintenance", Name, "--now");
    }

    [RealFact]
    public async Task Upgrade_waits_for_a_second_master()
    {
        await Cluster.BuildOnceAsync();
        await StopSecondMasterDuringAsync("upgrade", Name, "--to", Lab.NewVersion);
        await Cluster.ShouldHaveNodesAsync(workers: 2, Lab.NewVersion);
    }

    [RealFact]
    public async Task Bad_flag_is_reverted_while_the_cloud_is_away()
    {
        const string Plugin = "NoSuchPlugin";
        await Cluster.BuildOnceAsync();
        var good = await SpecWithAsync([]);
        var bad = await SpecWithAsync(new() { ["enable-admission-plugins"] = Plugin });

        using var run = Lab.Start("bootstrap", Name, "--spec", bad);
        await run.UntilAsync(line => line.Says("old static pod 'kube-apiserver'"));
        var suspended = await WithoutCloudAsync(run.EndAsync);

        suspended.ShouldExitWith(3).Lines.ShouldContain(line => line.Says("has its old settings back") && line.Says(Plugin));
        suspended.Lines.ShouldContain(line => line.Says("kube-apiserver keeps crashing"));
        (await Lab.Cloud.Node(First).RunAsync("cat", "/etc/kubernetes/manifests/kube-apiserver.yaml")).ShouldNotContain(Plugin);
        await Lab.RunAsync("runs", "cancel", suspended.Run);
        await Lab.RunAsync("bootstrap", Name, "--spec", good);
        await Cluster.ShouldHaveServedAsync();
    }

    /// <summary>The revert restarts the kubelet and kube-proxy of the first master a second time in the same step.</summary>
    [RealFact]
    public async Task Revert_of_kubelet_and_kube_proxy_settings_leaves_no_empty_chain()
    {
        await Cluster.BuildOnceAsync();
        var good = await SpecWithAsync([]);
        var bad = await SpecWithAsync(new() { ["enable-admission-plugins"] = "NoSuchPlugin" });
        var spec = JsonNode.Parse(File.ReadAllText(bad))!;
        spec["masters"]!["kubelet"] = new JsonObject { ["maxPods"] = 50 };
        spec["kubernetes"]!["kubeProxy"]!["flags"] = new JsonObject { ["v"] = "2" };
        File.WriteAllText(bad, $"{spec}");

        using var run = Lab.Start("bootstrap", Name, "--spec", bad);
        var suspended = await run.EndAsync();

        suspended.ShouldExitWith(3).Lines.ShouldContain(line => line.Says("has its old settings back"));
        var rules = await Lab.Cloud.Node(First).RunAsync("sh", "-c", $"{Nft} list table ip kube-proxy");
        rules.ShouldContain("chain endpoint-");
        // A chain that the step has cleared stays for a while under another name, and no rule may lead there.
        rules.ShouldNotMatch(@"chain endpoint-\S+(?<!-empty) \{\s*\}", rules);
        rules.ShouldNotMatch(@"goto \S+-empty", rules);
        await Lab.RunAsync("runs", "cancel", suspended.Run);
        await Lab.RunAsync("bootstrap", Name, "--spec", good);
        await Cluster.ShouldHaveServedAsync();
    }

    /// <summary>A changed manifest makes the bootstrap restart kube-proxy. Neither a probe nor the witness uses this chain.</summary>
    [RealFact]
    public async Task Empty_chain_is_cleared_after_a_restart_of_kube_proxy()
    {
        await Cluster.BuildOnceAsync();
        var node = Lab.Cloud.Node(First);
        var find = $"{Nft} list chains ip | grep -o 'endpoint-[^ ]*/kube-dns/tcp/dns[^ ]*' | tail -n 1";
        var chain = (await node.RunAsync("sh", "-c", find)).Trim();
        await node.RunAsync("sh", "-ec", $"{Nft} flush chain ip kube-proxy {chain}; echo '# edited' >>/etc/kubernetes/manifests/kube-proxy.yaml");

        var run = await Lab.RunAsync("bootstrap", Name);

        run.Lines.ShouldContain(line => line.Says("had no rule for an endpoint of kube-system/kube-dns"));
        (await node.RunAsync("sh", "-c", $"{Nft} list chain ip kube-proxy {chain}")).ShouldContain("dnat");
        await Cluster.ShouldHaveServedAsync();
    }

    /// <summary>A pod that does not end holds the drain until the worker that took the page has died. Requests fail from then on.</summary>
    [RealFact]
    public async Task Drained_worker_stays_while_the_worker_with_its_pods_is_down()
    {
        var token = TestContext.Current.CancellationToken;
        await Cluster.BuildOnceAsync();
        var drained = await Cluster.KubectlAsync("get", "pods", "--selector=app=hello", "-o", "jsonpath={.items[0].spec.nodeName}");
        var taker = Lab.Cloud.Nodes.Single(node => node.Machine.Name.Contains("-worker-") && node.Machine.Name != drained).Machine;
        await AddSlowPodAsync(drained);
        using var cloud = Lab.Cloud.OpenApi();

        using var run = Lab.Start("worker-remove", Name, "--node", drained, "--yes");
        await run.UntilAsync(line => line.Says("default/slow") && line.Says("leaving"));
        await Wait.UntilAsync(async () => await ReadyPagesAsync() == taker.Name, () => "The page has not moved.");
        await Cluster.ShouldHaveServedAsync();
        await cloud.Instances.StopAsync(taker.Id, token);
        await Wait.UntilAsync(async () => await ReadyPagesAsync() == "", () => "The page is still ready.");
        await Cluster.KubectlAsync("delete", "pod", "slow", "--force", "--grace-period=0");

        await run.UntilAsync(line => line.Says($"'{drained}' is kept until its pods run elsewhere"));
        Lab.Cloud.Node(drained).IsOn.ShouldBeTrue();
        await Wait.UntilAsync(async () => await cloud.Instances.FindAsync(taker.Id, token) is { State: InstanceState.Stopped }, () => "It still runs.");
        await cloud.Instances.StartAsync(taker.Id, token);

        (await run.EndAsync()).ShouldExitWith(0);
        await Lab.RunAsync("bootstrap", Name, "--spec", await SpecWithAsync([]));
        await Cluster.Witness.TakeRequestsAsync();

        async Task<string> ReadyPagesAsync() => (await Cluster.KubectlAsync(
            "get", "endpointslices", "--selector=kubernetes.io/service-name=hello",
            "-o", "jsonpath={.items[*].endpoints[?(@.conditions.ready==true)].nodeName}")).Trim();
    }

    /// <summary>A pod that does not end holds the drain of the first master. The stop of the second one costs some requests to the API.</summary>
    private async Task StopSecondMasterDuringAsync(params string[] command)
    {
        var token = TestContext.Current.CancellationToken;
        await Cluster.BuildOnceAsync();
        await AddSlowPodAsync(First);
        using var cloud = Lab.Cloud.OpenApi();
        var second = Lab.Cloud.Node(Second).Machine.Id;

        using var run = Lab.Start(command);
        await run.UntilAsync(line => line.Says("default/slow") && line.Says("leaving"));
        var stopped = Now;
        await cloud.Instances.StopAsync(second, token);
        await Wait.UntilAsync(async () => await cloud.Instances.FindAsync(second, token) is { State: InstanceState.Stopped }, () => "It still runs.");
        await UntilWriteAsync();
        await Cluster.KubectlAsync("delete", "pod", "slow", "--force", "--grace-period=0");

        await run.UntilAsync(line => line.Says($"'{Second}' does not answer") || line.Says($"'{Second}': NodeStatusUnknown"));
        await UntilWriteAsync();
        await cloud.Instances.StartAsync(second, token);

        (await run.EndAsync()).ShouldExitWith(0);
        await Cluster.ShouldHaveServedAsync(new Gap(stopped, Now, Route.Api));
    }

    private Task UntilWriteAsync()
    {
        var since = Now;
        return Wait.UntilAsync(() => Cluster.Witness.Writes.Count(write => write.Began > since) > 10, () => "The API accepts no write.");
    }

    private async Task AddSlowPodAsync(string node)
    {
        var spec = JsonNode.Parse(await Cluster.KubectlAsync("get", "deployment", "hello", "-o", "jsonpath={.spec.template.spec}"))!;
        (spec["nodeName"], spec["terminationGracePeriodSeconds"]) = (node, 600);
        spec["containers"]![0]!["lifecycle"] = JsonNode.Parse("""{"preStop": {"sleep": {"seconds": 600}}}""");
        var file = Path.Combine(Lab.Cloud.Folder, "slow.json");
        await File.WriteAllTextAsync(file, $$"""
            {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "slow"}, "spec": {{spec}} }
            """);
        await Cluster.KubectlAsync("create", "--validate=false", "-f", file);
        await Cluster.KubectlAsync("wait", "pod/slow", "--for=condition=Ready", "--timeout=5m");
    }

    private async Task<string> SpecWithAsync(JsonObject flags)
    {
        var spec = JsonNode.Parse(await File.ReadAllTextAsync(Lab.Spec))!;
        spec["kubernetes"]!["version"] = await Cluster.KubectlAsync("get", "node", First, "-o", "jsonpath={.status.nodeInfo.kubeletVersion}");
        spec["kubernetes"]!["apiServer"]!["flags"] = flags;
        var file = Path.Combine(Lab.Cloud.Folder, $"flags-{flags.Count}.json");
        await File.WriteAllTextAsync(file, $"{spec}");
        return file;
    }

    /// <summary>The rule is in the lab's own network namespace. Only the nodes' disk is sure to have iptables.</summary>
    private async Task<T> WithoutCloudAsync<T>(Func<Task<T>> work)
    {
        var api = new Uri(Lab.Cloud.Environment["EXOSCALE_API_ENDPOINT"]);
        var rule = $"OUTPUT -p tcp -d {api.Host} --dport {api.Port} -j REJECT --reject-with tcp-reset".Split(' ');
        await Tool.RunAsync("chroot", [Lab.Cloud.Image.Disk, "/usr/sbin/iptables", "-I", .. rule]);
        try
        {
            return await work();
        }
        finally
        {
            await Tool.RunAsync("chroot", [Lab.Cloud.Image.Disk, "/usr/sbin/iptables", "-D", .. rule]);
        }
    }
}
