using Masterplan.Lab.Linux;
using Masterplan.Real.Harness;
using Masterplan.Real.Watching;

namespace Masterplan.Real;

/// <summary>The witness fails a test for each of these faults, although the cluster is sound again by then.</summary>
[Trait("Length", "long")]
public sealed class PlantedFaultTests(RealCluster cluster) : RealTests(cluster)
{
    private const string ApiServer = "/etc/kubernetes/manifests/kube-apiserver.yaml";

    [RealFact]
    public async Task Wrong_flag_of_the_API_servers_is_seen()
    {
        await BuildAndProveAsync();

        // The kubelet restarts the pod when its uid changes.
        const string Edit = "s/--profiling=/--no-such-flag=/; s/uid: \"/&0/";
        await OnEachAsync("master", $"sed '{Edit}' {ApiServer} >/run/bad; cp {ApiServer} /run/good");
        await OnEachAsync("master", $"cp /run/bad {ApiServer}");
        await Wait.UntilAsync(() => Nodes("master").All(HasRefusedFlag), () => "An API server did not try the flag.");
        await OnEachAsync("master", $"cp /run/good {ApiServer}");

        await ShouldBeSeenAsync($"{Route.Api} from");
    }

    [RealFact]
    public async Task Restart_of_all_haproxys_at_once_is_seen()
    {
        await BuildAndProveAsync();

        await OnEachAsync("worker", "crictl stopp $(crictl pods --quiet --name ^haproxy)");

        await ShouldBeSeenAsync($"{Route.Ingress} from");
    }

    [RealFact]
    public async Task Write_that_cannot_be_found_is_seen()
    {
        await BuildAndProveAsync();
        var write = Cluster.Witness.Writes[0].Name;

        await Cluster.KubectlAsync("delete", "configmap", write, "--namespace=witness");

        await ShouldBeSeenAsync($"Name = {write},");
        await Cluster.KubectlAsync("create", "configmap", write, "--namespace=witness");
    }

    private static bool HasRefusedFlag(LinuxNode master) =>
        Directory.GetDirectories($"{master.Root}/var/log/pods", "*kube-apiserver*")
            .SelectMany(pod => Directory.GetFiles(pod, "*.log", SearchOption.AllDirectories))
            .Any(log => File.ReadAllText(log).Contains("unknown flag: --no-such-flag", StringComparison.Ordinal));

    /// <summary>The control: without a fault, the witness accuses nobody.</summary>
    private async Task BuildAndProveAsync()
    {
        await Cluster.BuildOnceAsync();
        await Cluster.ShouldHaveServedAsync();
    }

    /// <summary>Afterwards, it waits for health, so that no late effect of the fault reaches the next test.</summary>
    private async Task ShouldBeSeenAsync(string text)
    {
        (await Assert.ThrowsAsync<ShouldAssertException>(() => Cluster.ShouldHaveServedAsync())).Message.ShouldContain(text);

        await Lab.RunAsync("bootstrap", Name);
        await Cluster.Witness.TakeRequestsAsync();
    }

    private IEnumerable<LinuxNode> Nodes(string role) =>
        Lab.Cloud.Nodes.Where(node => node.Machine.Name.Contains(role, StringComparison.Ordinal));

    private Task<string[]> OnEachAsync(string role, string script) =>
        Task.WhenAll(Nodes(role).Select(node => node.RunAsync("sh", "-ec", script)));
}
