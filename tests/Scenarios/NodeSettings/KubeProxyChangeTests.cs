using System.Text.Json.Nodes;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Rehearsal.Kubernetes.Objects;
using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.WorstDay;

namespace Masterplan.Scenarios.NodeSettings;

/// <summary>kube-proxy runs whenever the turn of its node takes an endpoint away.</summary>
public sealed class KubeProxyChangeTests
{
    private const string Upgrade = "upgrade demo --to v1.36.9";
    private const string Master = "demo-master-1";
    private const string Worker = "demo-worker-1";

    [Fact]
    public async Task An_upgrade_replaces_kube_proxy_after_the_drain_and_before_the_API_server_and_the_kubelet()
    {
        await using var stage = await StartAsync();

        await ShouldKeepTheOrderAsync(stage, Upgrade);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_rollback_keeps_that_order()
    {
        await using var stage = await StartAsync();
        await stage.SucceedAsync(Upgrade);

        await ShouldKeepTheOrderAsync(stage, "rollback demo");
    }

    /// <summary>Release 0.5.0 removed these manifests together, when the drain began.</summary>
    [Theory]
    [Trait("Length", "long")]
    [InlineData(Worker, new[] { StaticPods.KubeProxy })]
    [InlineData(Master, new[] { StaticPods.KubeProxy, StaticPods.ApiServer, StaticPods.ControllerManager, StaticPods.Scheduler })]
    public async Task A_run_that_stopped_without_its_manifests_restores_them_before_it_drains(string node, string[] pods)
    {
        await using var stage = await StartAsync();
        using (var killed = stage.Start(Upgrade.Split(' ')))
        {
            (await killed.NextAsync(line => line["activity"] == "DrainAndUpgrade" && line.Text.Contains(node))).ShouldNotBeNull();
            await killed.KillAsync();
        }

        var machine = await stage.MachineAsync(node);
        foreach (var pod in pods)
            machine.Disk.Delete($"{NodePaths.Manifests}/{pod}.yaml");
        await stage.UntilAsync(() => Task.FromResult(!pods.Any(machine.Network.Runs)));

        await stage.SucceedAsync(Upgrade);

        await stage.ShouldBeAsPlannedAsync();
    }

    private static async Task<Stage> StartAsync()
    {
        var stage = new Stage();
        await stage.BootstrapAsync();
        return stage;
    }

    private static async Task ShouldKeepTheOrderAsync(Stage stage, string command)
    {
        var objects = (await stage.ApiClusterAsync()).Objects;
        foreach (var node in new[] { Master, Worker })
            objects.Create("pods", "default", PodOn(node));
        await stage.UntilAsync(() => Task.FromResult(objects.List("pods", "default").All(pod => pod.Text("status", "phase") == "Running")));

        var changes = (await stage.ChangesAsync((await stage.SucceedAsync(command)).Run)).ToList();

        var told = string.Join('\n', changes);
        foreach (var node in new[] { Master, Worker })
        {
            var stop = IndexOf($"{node}: {NodePaths.Manifests}/kube-proxy.yaml removed");
            var start = IndexOf($"{node}: static pod kube-proxy");
            IndexOf($"'default/on-{node}'").ShouldBeLessThan(stop, told);
            start.ShouldBeLessThan(IndexOf($"{node}: kubelet.service"), told);
        }

        // A rollback changes the control plane in a step of its own.
        if (command == Upgrade)
        {
            var stop = IndexOf($"{Master}: {NodePaths.Manifests}/kube-apiserver.yaml removed");
            IndexOf($"{Master}: static pod kube-proxy").ShouldBeLessThan(stop, told);
        }

        int IndexOf(string text)
        {
            var index = changes.FindIndex(change => change.Contains(text, StringComparison.Ordinal));
            index.ShouldBeGreaterThanOrEqualTo(0, $"No change has '{text}':\n{told}");
            return index;
        }
    }

    private static JsonObject PodOn(string node) => JsonNode.Parse($$"""
        {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "on-{{node}}"},
         "spec": {"nodeName": "{{node}}", "containers": [{"name": "app", "image": "app"}]} }
        """)!.AsObject();
}
