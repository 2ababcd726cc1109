using System.Net.Sockets;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Lab.Linux;

namespace Masterplan.Lab.Tests;

/// <summary>A forwarding-only sshd is the only way to real Linux nodes.</summary>
public sealed class BastionTests
{
    private static readonly ClusterSpec Usual = ClusterSpecReader.Read($$"""
        artifacts: {mirror: "{{Mirror.Address}}"}
        masters: {count: 1}
        workers: {count: 1}
        workerPools: [{name: hidden, count: 1, publicAddress: false}]
        network: {private: backend}
        addOns: {ingress: none, metricsServer: false}
        """, "lab");

    [Trait("Length", "long")]
    [LabFact]
    public async Task Cluster_is_built_grown_and_upgraded_through_a_bastion_that_stops_in_the_middle()
    {
        await using var cloud = await LabCloud.StartAsync(new(Usual));
        await using var bastion = await cloud.StartBastionAsync("lab");

        var stranger = await BootstrapAsync(cloud, bastion.Spec with { HostKey = bastion.Login.PublicKey });
        stranger.ShouldExitWith(2).Error.ShouldContain("and not its hostKey");
        (await BootstrapAsync(cloud, bastion.Spec with { User = "nobody-here" })).ShouldExitWith(2).Error.ShouldContain("refuses the login");
        cloud.Nodes.ShouldBeEmpty();

        (await BootstrapAsync(cloud, bastion.Spec)).ShouldExitWith(0);
        foreach (var port in new[] { 22, 6443 })
            await ShouldBeClosedAsync(cloud.Node("lab-master-1").Machine.Address, port);
        (await PrintAsync(cloud, LabCloud.Program, "ssh", "lab", "hidden-1", "hostname")).Trim().ShouldBe("lab-hidden-1");
        (await PrintAsync(cloud, LabCloud.Program, "logs", "lab", "worker-1", "kubelet")).ShouldNotBeEmpty();
        (await cloud.RunAsync("worker-add", "lab", "--pool", "hidden", "--workers", "2")).ShouldExitWith(0);

        using var upgrade = cloud.Start("upgrade", "lab", "--to", LabCloud.NextVersion);
        await upgrade.UntilAsync(line => line.Is("Completed", "DrainAndUpgrade"));
        await bastion.StopAsync();
        var before = await cloud.MutationsAsync();
        var suspended = (await upgrade.EndAsync()).ShouldExitWith(3);

        suspended.Summary.ToString().ShouldContain("bastion-unreachable");
        (await cloud.MutationsAsync()).ShouldBe(before);
        await bastion.StartAsync();
        (await cloud.RunAsync("runs", "retry", suspended.Run)).ShouldExitWith(0);
    }

    private static async Task<EndedProgram> BootstrapAsync(LabCloud cloud, BastionSpec bastion)
    {
        var spec = Usual with { Access = new() { Bastion = bastion, ApiElasticIp = false, ApiCidrs = [] } };
        return await cloud.RunAsync("bootstrap", "lab", "--spec", await cloud.SpecAsync(spec));
    }

    private static async Task<string> PrintAsync(LabCloud cloud, params string[] argv)
    {
        using var process = cloud.StartProcess(argv);
        var (code, output, error) = await Tool.EndAsync(process);
        code.ShouldBe(0, output + error);
        return output;
    }

    private static async Task ShouldBeClosedAsync(string address, int port)
    {
        using var client = new TcpClient();
        var connecting = client.ConnectAsync(address, port, TestContext.Current.CancellationToken).AsTask();
        await Should.ThrowAsync<TimeoutException>(() => connecting.WaitAsync(TimeSpan.FromSeconds(2), TimeProvider.System));
    }
}
