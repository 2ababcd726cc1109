using System.Text.Json.Nodes;
using Masterplan.Lab.Linux;
using Masterplan.Lab.Tests;
using Masterplan.Real.Harness;
using Masterplan.Tests.Support;

namespace Masterplan.Real;

/// <summary>Operations that pass through each node. No plan announces a gap for them.</summary>
[Trait("Length", "long")]
public sealed class MaintenanceTests(RealCluster cluster) : RealTests(cluster)
{
    [RealFact]
    public async Task Each_node_is_rebooted_although_the_host_is_killed()
    {
        await BuildOnceAsync();
        string[] readBoot = ["systemctl", "show", "--property=UserspaceTimestampMonotonic"];
        var before = await OnEachNodeAsync(readBoot);
        await OnEachNodeAsync("touch", "/run/reboot-required");

        using (var first = Lab.Start("maintenance", Name, "--now"))
        {
            await first.UntilAsync(line => line.Is("Completed", "Reboot", $"{Name}-master-2"));
            await first.KillAsync();
        }

        await Lab.RunAsync("maintenance", Name, "--now");

        (await OnEachNodeAsync(readBoot)).Intersect(before).ShouldBeEmpty();
        await Cluster.ShouldHaveServedAsync();
    }

    [RealFact]
    public async Task Certificates_are_renewed_on_each_node()
    {
        await BuildOnceAsync();
        await Cluster.RunPageOnTwoWorkersAsync();
        var before = await ServedCertificatesAsync();

        await Lab.RunAsync("certificates", Name, "--renew", "--all");

        (await ServedCertificatesAsync()).Intersect(before).ShouldBeEmpty();
        await Cluster.ShouldHaveServedAsync();
        await Cluster.ScalePageAsync(1);
    }

    [RealFact(minutes: 60)]
    public async Task Rotation_locks_the_old_kubeconfig_out()
    {
        await BuildOnceAsync();
        await Cluster.RunPageOnTwoWorkersAsync();
        var old = Cluster.Witness.Client;

        await Lab.RunAsync("rotate", Name, "--yes");
        await Cluster.ShouldHaveServedAsync();
        await Cluster.RenewKubeconfigAsync();
        await Lab.RunAsync("rotate", Name, "--complete", "--yes");

        await Cluster.ShouldHaveServedAsync();
        await Should.ThrowAsync<HttpRequestException>(() => old.ReadWritesAsync(TestContext.Current.CancellationToken));
        await Cluster.ScalePageAsync(1);
    }

    [RealFact]
    public async Task Patch_is_rolled_back()
    {
        await BuildOnceAsync();
        await Cluster.ShouldHaveNodesAsync(workers: 2, Lab.NewVersion);

        await Lab.RunAsync("rollback", Name, "--to", Lab.OldVersion, "--yes");

        await Cluster.ShouldHaveNodesAsync(workers: 2, Lab.OldVersion);
        $"{JsonNode.Parse(await Cluster.KubectlAsync("get", "--raw", "/version"))!["gitVersion"]}".ShouldBe(Lab.OldVersion);
        await Cluster.ShouldHaveServedAsync();
    }

    [RealFact]
    public async Task Runbook_runs_its_command_once_on_each_drained_worker()
    {
        const string Marks = "/var/lib/cleaned";
        await BuildOnceAsync();
        var folder = Directory.CreateDirectory(Path.Combine(Lab.Cloud.Folder, "runbooks")).FullName;
        var template = File.ReadAllText(Repository.PathOf("runbooks/worker-cleanup.json"));
        var command = $"echo pages $(crictl ps --quiet --name hello) >>{Marks}";
        File.WriteAllText($"{folder}/cleanup.json", template.Replace("df -h /", command, StringComparison.Ordinal));
        await Lab.RunAsync("workflows", "apply", folder);

        await Lab.RunAsync("run", "Clean up workers", Name);

        var marked = Lab.Cloud.Nodes.Where(node => File.Exists(node.Root + Marks));
        marked.Select(node => $"{node.Machine.Name}: {File.ReadAllText(node.Root + Marks)}")
            .ShouldBe([$"{Name}-worker-1: pages\n", $"{Name}-worker-2: pages\n"], ignoreOrder: true);
        await Cluster.ShouldHaveServedAsync();
    }

    private Task BuildOnceAsync() => Cluster.BuildOnceAsync(isNewVersion: true);

    private Task<string[]> OnEachNodeAsync(params string[] command) => Task.WhenAll(Lab.Cloud.Nodes.Select(node => node.RunAsync(command)));

    /// <summary>The serial numbers of the certificates that the kubelets show.</summary>
    private Task<string[]> ServedCertificatesAsync() => Task.WhenAll(Lab.Cloud.Nodes.Select(SerialAsync));

    private static Task<string> SerialAsync(LinuxNode node) =>
        node.RunAsync("sh", "-c", $"openssl s_client -connect {node.Machine.Address}:10250 2>/dev/null | openssl x509 -noout -serial");
}
