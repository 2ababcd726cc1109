using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Meetings;

namespace Masterplan.Scenarios.FirstCluster;

/// <summary>Node objects name the instances that they belong to, as drivers of the cloud read them.</summary>
public sealed class NodeIdentityTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    [Trait("Needs", "system")]
    public async Task Node_objects_name_their_instance_and_zone_also_when_the_machine_is_another_one()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await ShouldBeLinkedAsync(stage);
        (await stage.KubectlAsync("get", "nodes", "-L", "topology.kubernetes.io/zone", "--no-headers")).ShouldSucceed().Output.Split("ch-gva-2").Length.ShouldBe(3);

        (await stage.KubectlAsync("label", "node", "demo-master-1", "topology.kubernetes.io/zone-")).ShouldSucceed();
        using (var cloud = stage.Cloud())
        {
            var worker = (await cloud.Instances.ListAsync(cancellationToken: Token)).Single(instance => instance.Name == "demo-worker-1");
            await cloud.Instances.DeleteAsync(worker.Id, Token);
        }

        var repaired = (await stage.RunAsync("bootstrap", "demo")).ShouldSucceed();
        (await stage.ChangesAsync(repaired.Run)).ShouldContain("api: Deleting Node object 'demo-worker-1'");
        (await stage.ChangesAsync(repaired.Run)).ShouldContain("api: Linking node 'demo-master-1' to its instance");
        await ShouldBeLinkedAsync(stage);
        (await stage.RunAsync("bootstrap", "demo")).ShouldSucceed().Summary["changes"].ShouldBe("0");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_deleted_node_object_returns_with_a_bootstrap_and_not_with_a_new_connection()
    {
        await using var stage = new Stage();
        (await stage.ApplyAsync(workers: 1, "")).ShouldSucceed();
        (await stage.KubectlAsync("delete", "node", "demo-worker-1")).ShouldSucceed();

        using var portal = new Portal(stage);
        var master = (await portal.InstanceAsync("demo-master-1")).Id;
        await portal.PowerOffAsync("demo-master-1");
        await portal.FinishAsync(await portal.Cloud.Instances.StartAsync(master, Token));
        await stage.UntilAsync(async () => (await stage.KubectlAsync("get", "node", "demo-master-1")).ExitCode == 0);
        // A kubelet tries to connect at least twice in a virtual minute.
        await Task.Delay(TimeSpan.FromMinutes(1), stage.Clock, Token);
        (await stage.KubectlAsync("get", "nodes", "-o", "name")).Output.ShouldBe("node/demo-master-1");

        var repaired = (await stage.RunAsync("bootstrap", "demo")).ShouldSucceed();
        (await stage.ChangesAsync(repaired.Run)).ShouldContain("restart: demo-worker-1: kubelet.service");
        await ShouldBeLinkedAsync(stage);
    }

    private static async Task ShouldBeLinkedAsync(Stage stage)
    {
        using var cloud = stage.Cloud();
        var instances = (await cloud.Instances.ListAsync(cancellationToken: Token)).Select(instance => $"{instance.Name}=exoscale://{instance.Id}");
        (await stage.KubectlAsync("get", "nodes", "-o", "jsonpath={range .items[*]}{.metadata.name}={.spec.providerID} {end}")).ShouldSucceed().Output.Trim().Split(' ').ShouldBe(instances, ignoreOrder: true);
    }
}
