using System.Text.Json.Nodes;
using Masterplan.Exoscale.Instances;
using Masterplan.Exoscale.Operations;
using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios.AddOns;

/// <summary>A rehearsal has the private networks backend, with DHCP, and storage.</summary>
public sealed class PrivateNetworkTests
{
    private const string Worker = "demo-worker-1";
    private const string List = $"file: {Worker}: /var/lib/masterplan/private-networks";

    [Fact]
    [Trait("Length", "long")]
    public async Task Existing_workers_follow_a_changed_list_and_keep_what_others_attached()
    {
        await using var stage = new Stage();
        (await BootstrapAsync(stage, "nowhere")).ShouldExitWith(2)
            .Errors.ShouldContain("workers.privateNetworks: Zone 'ch-gva-2' has no private network called 'nowhere'; it has backend, storage.");
        (await stage.MutationsAsync()).Count.ShouldBe(0);

        var first = await ChangesAsync(stage, "backend");
        first.SkipWhile(change => change != $"file: {Worker}: /etc/systemd/network/90-private.network").ShouldContain(Attaching("backend"));
        (await ChangesAsync(stage, "backend")).ShouldBeEmpty();
        var (instance, networks) = await WorkerAsync(stage);
        networks.ShouldBe(["backend"]);

        (await ChangesAsync(stage, "storage")).ShouldBe([Detaching("backend"), List, Attaching("storage")]);
        await AttachAsync(stage, instance, "backend");
        (await ChangesAsync(stage, "")).ShouldBe([Detaching("storage"), List]);
        var (same, left) = await WorkerAsync(stage);
        (same, left.ShouldHaveSingleItem()).ShouldBe((instance, "backend"));

        (await ChangesAsync(stage, "backend")).ShouldBe([List]);
        (await ChangesAsync(stage, "")).ShouldBe(
            [Detaching("backend"), $"file: {Worker}: /etc/systemd/network/90-private.network removed", $"{List} removed"]);
        (await ChangesAsync(stage, "")).ShouldBeEmpty();
        (await stage.RunAsync("teardown", "demo")).ShouldSucceed();
    }

    [Fact]
    [Trait("Needs", "system")]
    public async Task Workers_without_a_public_address_join_over_a_private_network_although_the_host_stops_on_its_way()
    {
        await using var stage = new Stage();
        (await stage.RunAsync("bootstrap", "demo", "--spec", Spec(stage, "storage"))).ShouldExitWith(2)
            .Errors.ShouldContain("network.private: Private network 'storage' has no DHCP");
        var interruptions = new Interruptions(stage);
        (await interruptions.AtCheckpointsAsync(["bootstrap", "demo", "--spec", Spec(stage, "backend")], _ => 25)).ShouldSucceed();
        interruptions.Kills.ShouldBeGreaterThan(3);
        await stage.ShouldBeAsPlannedAsync();
        (await stage.RunAsync("bootstrap", "demo")).ShouldSucceed().Summary["changes"].ShouldBe("0");
        var nodes = JsonNode.Parse((await stage.KubectlAsync("get", "nodes", "-o", "json")).ShouldSucceed().Output)!["items"]!.AsArray();
        nodes.Count.ShouldBe(3);
        nodes.ShouldAllBe(node => $"{node!["status"]!["addresses"]![0]!["address"]}".StartsWith("172.20.", StringComparison.Ordinal));

        var before = await InstancesAsync(stage);
        before.Where(instance => instance.PublicIp is null).ShouldHaveSingleItem().Name.ShouldBe("demo-inner-1");
        (await stage.RunAsync("bootstrap", "demo", "--spec", Spec(stage, "backend", publicAddress: true))).ShouldSucceed();
        var after = await InstancesAsync(stage);
        after.ExceptBy(before.Select(instance => instance.Id), instance => instance.Id).ShouldHaveSingleItem().Name.ShouldBe("demo-inner-1");
        after.ShouldAllBe(instance => instance.PublicIp != null);
        (await stage.RunAsync("teardown", "demo")).ShouldSucceed();
        await stage.ShouldBeEmptyAsync();
    }

    private static string Spec(Stage stage, string network, bool publicAddress = false) => stage.Spec(more: $$"""
        workerPools: [{name: inner, publicAddress: {{(publicAddress ? "true" : "false")}}}]
        network: {private: {{network}}}
        addOns: {coreDns: false, metricsServer: false, ingress: none, volumes: false, networkPolicies: false}
        """);

    private static async Task<IReadOnlyList<Instance>> InstancesAsync(Stage stage)
    {
        using var cloud = stage.Cloud();
        return await cloud.Instances.ListAsync();
    }

    private static string Attaching(string network) => $"api: Attaching '{Worker}' to private network '{network}'";

    private static string Detaching(string network) => $"api: Detaching '{Worker}' from private network '{network}'";

    private static Task<Ended> BootstrapAsync(Stage stage, string network)
    {
        var spec = stage.Write($$"""
            masters: { count: 1 }
            workers: { count: 1, privateNetworks: [{{network}}] }
            addOns: { coreDns: false, metricsServer: false, ingress: none, volumes: false, networkPolicies: false }
            """);
        return stage.RunAsync("bootstrap", "demo", "--spec", spec);
    }

    private static async Task<IReadOnlyList<string>> ChangesAsync(Stage stage, string network) =>
        (await stage.ChangesAsync((await BootstrapAsync(stage, network)).ShouldSucceed().Run)).WithoutRecords();

    private static async Task<(Guid Id, IReadOnlyList<string> Networks)> WorkerAsync(Stage stage)
    {
        using var cloud = stage.Cloud();
        var names = (await cloud.PrivateNetworks.ListAsync()).ToDictionary(network => network.Id, network => network.Name);
        var worker = (await cloud.Instances.ListAsync()).Single(instance => instance.Name == Worker);
        return (worker.Id, [.. worker.PrivateNetworks.Select(network => names[network.Id])]);
    }

    private static async Task AttachAsync(Stage stage, Guid instance, string network)
    {
        using var cloud = stage.Cloud();
        var id = (await cloud.PrivateNetworks.ListAsync()).Single(one => one.Name == network).Id;
        var waiter = new OperationWaiter(cloud.Operations, stage.Clock, stage.Rehearsal.Speed);
        await waiter.WaitAsync(await cloud.PrivateNetworks.AttachAsync(id, instance), "Attaching");
    }
}
