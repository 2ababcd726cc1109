using Masterplan.Exoscale.ElasticIps;
using Masterplan.Exoscale.Instances;
using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios.Plan;

public sealed class EditedCloudTests
{
    [Fact]
    public async Task The_health_check_of_the_API_is_reverted_and_a_new_address_is_announced()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        using var portal = new Portal(stage);
        var address = (await portal.Cloud.ElasticIps.ListAsync()).Single();
        await portal.FinishAsync(await portal.Cloud.ElasticIps.ChangeHealthCheckAsync(address.Id, new() { Mode = HealthCheckMode.Tcp, Port = 1234 }));

        (await stage.ShouldRunAsPlannedAsync()).Steps("revert").ShouldBe(["api: Correcting the health check of the elastic IP"]);

        await portal.FinishAsync(await portal.Cloud.ElasticIps.DetachAsync(address.Id, (await portal.InstanceAsync("demo-master-1")).Id));
        await portal.FinishAsync(await portal.Cloud.ElasticIps.DeleteAsync(address.Id));
        (await stage.ShouldRunAsPlannedAsync()).Texts("warnings").ShouldHaveSingleItem().ShouldContain($"{address.Ip} was deleted");
    }

    [Fact]
    public async Task An_instance_returns_to_its_security_group_and_another_group_is_reported()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        using var portal = new Portal(stage);
        var worker = await portal.InstanceAsync("demo-worker-1");
        var other = (await portal.Cloud.SecurityGroups.ListAsync()).Single(group => group.Name == "default");
        await portal.FinishAsync(await portal.Cloud.SecurityGroups.AttachAsync(other.Id, worker.Id));
        await portal.DetachGroupAsync(worker.SecurityGroups[0].Id, worker.Id);

        var run = (await stage.RunAsync("bootstrap", "demo")).ShouldSucceed().Run;

        (await stage.ChangesAsync(run)).ShouldBe(["api: Returning 'demo-worker-1' to its security group"]);
        (await stage.RunAsync("plan", "demo", "--exit-code")).ShouldExitWith(17).Texts("drift").ShouldHaveSingleItem().ShouldContain($"{other.Id}");
    }

    [Fact]
    public async Task A_removed_worker_is_deleted_although_it_was_renamed_and_lost_its_labels()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(workers: 2);
        using var portal = new Portal(stage);
        var update = new InstanceUpdate("pet", Labels: new Dictionary<string, string> { ["team"] = "shop" });
        await portal.FinishAsync(await portal.Cloud.Instances.UpdateAsync((await portal.InstanceAsync("demo-worker-2")).Id, update));

        (await stage.RunAsync("worker-remove", "demo", "--workers", "1")).ShouldSucceed();

        await stage.ShouldBeAsPlannedAsync();
    }
}
