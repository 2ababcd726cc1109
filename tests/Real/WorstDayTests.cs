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
        await DeleteAsync($"{Name}-master-2", $"{Name}-master-3");
        var plan = await Cluster.PlanAsync("recover", Name);
        var recovery = await Lab.RunAsync("recover", Name, "--yes");

        // The survivor may lack a write that the other two acknowledged in their last moment.
        (await Cluster.Witness.ExcuseUndoneAsync(lost, Now)).Count.ShouldBeLessThanOrEqualTo(1);
        await Cluster.ShouldHaveNodesAsync(workers: 2, Lab.OldVersion);
        var withoutQuorum = new Gap(lost, recovery.TimeOf("Completed", "StartControlPlane"), Route.Api);
        await Cluster.ShouldHaveServedAsync([withoutQuorum, .. Announcements.OfRestore(plan, recovery)]);
    }

    /// <summary>The other masters are as a removal leaves them just before it shrinks etcd.</summary>
    [RealFact]
    public async Task Cluster_is_recovered_after_losing_its_last_API_server()
    {
        const string Withdraw = "cd /etc/kubernetes/manifests; rm kube-apiserver.yaml kube-controller-manager.yaml kube-scheduler.yaml";
        await Cluster.BuildOnceAsync();
        await Cluster.ShouldHaveServedAsync();

        var lost = Now;
        await Lab.Cloud.Node($"{Name}-master-2").RunAsync("sh", "-ec", Withdraw);
        await Lab.Cloud.Node($"{Name}-master-3").RunAsync("sh", "-ec", Withdraw);
        await DeleteAsync($"{Name}-master-1");

        (await Lab.PrintAsync("status", Name)).ShouldContain($"masterplan recover {Name}");
        var plan = await Cluster.PlanAsync("recover", Name);
        var recovery = await Lab.RunAsync("recover", Name, "--yes");

        await Cluster.ShouldHaveNodesAsync(workers: 2, Lab.OldVersion);
        var withoutApi = new Gap(lost, recovery.TimeOf("Completed", "StartControlPlane"), Route.Api);
        await Cluster.ShouldHaveServedAsync([withoutApi, .. Announcements.OfRestore(plan, recovery)]);
    }

    [RealFact]
    public async Task Deleted_namespace_returns_with_its_secret()
    {
        await Cluster.BuildOnceAsync();
        await Cluster.KubectlAsync("create", "namespace", "shop");
        await Cluster.KubectlAsync("create", "secret", "generic", "login", "--namespace=shop", "--from-literal=word=sesame");
        await Lab.RunAsync("backup", Name);
        await Cluster.KubectlAsync("delete", "namespace", "shop");

        await Lab.RunAsync("undelete", Name, "--namespace", "shop", "--yes");

        var word = await Cluster.KubectlAsync("get", "secret", "login", "--namespace=shop", "-o", "jsonpath={.data.word}");
        Convert.FromBase64String(word).ShouldBe("sesame"u8.ToArray());
        await Cluster.ShouldHaveServedAsync();
    }

    private async Task DeleteAsync(params string[] masters)
    {
        var left = Lab.Cloud.Nodes.Count - masters.Length;
        using var api = Lab.Cloud.OpenApi();
        foreach (var master in masters)
            await api.Instances.DeleteAsync(Lab.Cloud.Node(master).Machine.Id, TestContext.Current.CancellationToken);

        await Wait.UntilAsync(() => Lab.Cloud.Nodes.Count == left, () => "The masters were not deleted.");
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
