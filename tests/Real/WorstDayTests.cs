using Masterplan.Real.Harness;
using Masterplan.Real.Watching;

namespace Masterplan.Real;

[Trait("Length", "long")]
public sealed class WorstDayTests(RealCluster cluster) : RealTests(cluster)
{
    [RealFact]
    public async Task Backup_is_restored_after_a_master_was_replaced()
    {
        await Cluster.BuildOnceAsync();
        var backupBegan = Now;
        await Lab.RunAsync("backup", Name);
        await Cluster.ShouldHaveServedAsync();

        await ReplaceMasterAsync($"{Name}-master-1");
        var later = Cluster.Witness.Writes[^1];

        var plan = await Cluster.PlanAsync("restore", Name);
        var restore = await Lab.RunAsync("restore", Name, "--yes");

        (await Cluster.Witness.ExcuseUndoneAsync(backupBegan, Now)).ShouldContain(later);
        await Cluster.ShouldHaveNodesAsync(workers: 2, Lab.OldVersion);
        await Cluster.ShouldHaveServedAsync(Announcements.OfRestore(plan, restore));
    }

    [RealFact]
    public async Task Cluster_is_recovered_from_its_last_master()
    {
        await Cluster.BuildOnceAsync();
        await Cluster.ShouldHaveServedAsync();

        var lost = Now;
        using (var api = Lab.Cloud.OpenApi())
        {
            foreach (var master in new[] { $"{Name}-master-2", $"{Name}-master-3" })
                await api.Instances.DeleteAsync(Lab.Cloud.Node(master).Machine.Id, TestContext.Current.CancellationToken);
        }

        await Wait.UntilAsync(() => Lab.Cloud.Nodes.Count == 3, () => "The masters were not deleted.");
        var plan = await Cluster.PlanAsync("recover", Name);
        var recovery = await Lab.RunAsync("recover", Name, "--yes");

        // The survivor may lack a write that the other two acknowledged in their last moment.
        (await Cluster.Witness.ExcuseUndoneAsync(lost, Now)).Count.ShouldBeLessThanOrEqualTo(1);
        await Cluster.ShouldHaveNodesAsync(workers: 2, Lab.OldVersion);
        var withoutQuorum = new Gap(lost, recovery.TimeOf("Completed", "StartControlPlane"), Route.Api);
        await Cluster.ShouldHaveServedAsync([withoutQuorum, .. Announcements.OfRestore(plan, recovery)]);
    }

    [RealFact]
    public async Task Deleted_namespace_returns_with_its_secret()
    {
        await Cluster.BuildOnceAsync();
        await Cluster.KubectlAsync("create", "namespace", "shop");
        await Cluster.KubectlAsync("create", "secret", "generic", "login", "--namespace=shop", "--from-literal=word=sesame");
        await Lab.RunAsync("backup", Name);
        await Cluster.KubectlAsync("delete", "namespace", "shop");

        await Lab.RunAsync("undelete", Name, "--namespace", "shop");

        var word = await Cluster.KubectlAsync("get", "secret", "login", "--namespace=shop", "-o", "jsonpath={.data.word}");
        Convert.FromBase64String(word).ShouldBe("sesame"u8.ToArray());
        await Cluster.ShouldHaveServedAsync();
    }

    private async Task ReplaceMasterAsync(string master)
    {
        var old = Lab.Cloud.Node(master).Machine.Id;
        var plan = await Cluster.PlanAsync("master-replace", Name, master);

        var replacement = await Lab.RunAsync("master-replace", Name, master, "--yes");

        Lab.Cloud.Node(master).Machine.Id.ShouldNotBe(old);
        await Cluster.ShouldHaveNodesAsync(workers: 2, Lab.OldVersion);
        await Cluster.ShouldHaveServedAsync(Announcements.OfMasterDeletion(plan, replacement));
    }
}
