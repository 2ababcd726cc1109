using Masterplan.Real.Harness;

namespace Masterplan.Real;

/// <summary>The main job, which continuous integration runs. None of its operations may lose a request or a write.</summary>
public sealed class MissionTests(RealCluster cluster) : RealTests(cluster)
{
    [RealFact]
    public async Task Cluster_is_built_grown_and_upgraded_without_a_lost_request()
    {
        await Cluster.BuildOnceAsync(workers: 1);
        await Cluster.ShouldHaveNodesAsync(workers: 1, Lab.OldVersion);

        await BootstrapAgainAsync();
        await Cluster.ShouldHaveServedAsync();

        await AddWorkerOverHttpAsync();
        await Cluster.ShouldHaveNodesAsync(workers: 2, Lab.OldVersion);
        await Cluster.ShouldHaveServedAsync();

        await TroubledUpgrade.RunAsync(Lab, "DrainAndUpgrade", "upgrade", Name, "--to", Lab.NewVersion);
        await Cluster.ShouldHaveNodesAsync(workers: 2, Lab.NewVersion);
        await Cluster.ShouldHaveServedAsync();
    }

    private async Task BootstrapAgainAsync()
    {
        var (before, calls) = (await FilesAndProcessesAsync(), await Lab.Cloud.MutationsAsync());

        (await Lab.RunAsync("bootstrap", Name, "--spec", Lab.Spec)).Changes.ShouldBe(0);

        (await FilesAndProcessesAsync()).ShouldBe(before);
        (await Lab.Cloud.MutationsAsync()).ShouldBe(calls);
    }

    private async Task AddWorkerOverHttpAsync()
    {
        await using var server = await Server.StartAsync(Lab);

        var summary = await server.RunAsync("worker-add", new { cluster = Name, workers = 2 });

        summary.GetProperty("status").GetString().ShouldBe("succeeded", $"{summary}");
    }

    /// <summary>Masterplan's files with their inodes and times, the starts of its units, and the containers of kube-system.</summary>
    private async Task<IReadOnlyList<string>> FilesAndProcessesAsync()
    {
        const string Script = """
            find /etc /opt/bin /opt/cni /var/lib/kubelet/config.yaml /var/lib/kube-proxy -type f -printf '%p %i %T@ %m\n'
            systemctl show --property=Id,InvocationID infra-etcd flanneld containerd kubelet 'masterplan-*.service'
            crictl ps --quiet --label io.kubernetes.pod.namespace=kube-system
            """;
        var states = await Task.WhenAll(Lab.Cloud.Nodes.Select(node => node.RunAsync("sh", "-ec", Script)));
        return [.. states.SelectMany(state => state.Split('\n')).Order(StringComparer.Ordinal)];
    }
}
