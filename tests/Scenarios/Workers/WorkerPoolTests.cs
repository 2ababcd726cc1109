using System.Text.Json.Nodes;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios.Workers;

/// <summary>Pools of workers: made with the cluster, grown, changed, replaced one at a time, and taken away.</summary>
public sealed class WorkerPoolTests
{
    private const string Small = "instanceType: standard.medium, diskGib: 50";

    [Fact]
    [Trait("Needs", "system")]
    public async Task Add_ons_keep_their_last_untainted_worker_and_a_bootstrap_says_why_they_do_not_start()
    {
        await using var stage = new Stage();
        var spec = stage.Spec(more: $"workerPools: [{{name: gpu, {Small}, taints: ['gpu=true:NoSchedule']}}]");
        await stage.BootstrapAsync(spec);
        (await stage.RunAsync("worker-remove", "demo", "--workers", "0")).ShouldExitWith(2).Errors.ShouldContain("the add-ons would stop");
        (await stage.RunAsync("worker-remove", "demo", "--node", "demo-gpu-1")).ShouldSucceed();

        (await stage.KubectlAsync("drain", "demo-worker-1", "--ignore-daemonsets", "--delete-emptydir-data")).ShouldSucceed();
        using var bootstrap = stage.Start("bootstrap", "demo");
        (await bootstrap.NextAsync(line => line.Text.Contains("has 0 of 1 replicas (Unschedulable: 0/", StringComparison.Ordinal))).ShouldNotBeNull();
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_pool_grows_gets_other_labels_and_instances_and_goes()
    {
        await using var stage = new Stage();
        var run = await BootstrapAsync(stage, $"name: gpu, {Small}, labels: {{disk: fast}}, taints: ['gpu=true:NoSchedule']");
        run.Summary["changes"].ShouldNotBe("0");
        (await NodeAsync(stage, "demo-gpu-1"))["spec"]!["taints"]!.AsArray().ShouldContain(taint => (string?)taint!["key"] == "gpu");
        (await stage.RunAsync("worker-add", "demo", "--pool", "cpu", "--workers", "2")).ShouldExitWith(2).Errors.ShouldContain("The cluster has worker, gpu");
        (await stage.RunAsync("worker-add", "demo", "--pool", "gpu", "--workers", "2")).ShouldSucceed();
        ((string?)(await NodeAsync(stage, "demo-gpu-2"))["metadata"]!["labels"]!["disk"]).ShouldBe("fast");
        await stage.ShouldBeAsPlannedAsync();

        var before = await InstancesAsync(stage);
        var relabelled = await stage.ChangesAsync((await BootstrapAsync(stage, $"name: gpu, count: 2, {Small}, labels: {{disk: slow}}")).Run);
        relabelled.ShouldContain("api: Labelling node 'demo-gpu-2'");
        var node = await NodeAsync(stage, "demo-gpu-2");
        ((string?)node["metadata"]!["labels"]!["disk"], node["spec"]!["taints"]?.AsArray().Count ?? 0).ShouldBe(("slow", 0));
        (await InstancesAsync(stage)).ShouldBe(before);

        var larger = stage.Spec(more: $"addOns: {{ coreDns: false, metricsServer: false, ingress: none, volumes: false, networkPolicies: false }}\nworkerPools: [{{name: gpu, count: 2, instanceType: standard.large, diskGib: 50}}]");
        (await stage.RunAsync("plan", "demo", "--spec", larger)).ShouldSucceed().Output.ShouldContain("with everything on their disks: demo-gpu-1, demo-gpu-2.");
        (await BootstrapAsync(stage, "name: gpu, count: 2, instanceType: standard.large, diskGib: 50, labels: {disk: slow}")).ShouldSucceed();
        var after = await InstancesAsync(stage);
        after.Where(instance => before.Contains(instance)).Select(instance => instance.Name).Order(StringComparer.Ordinal).ShouldBe(["demo-master-1", "demo-worker-1"]);
        ((string?)(await NodeAsync(stage, "demo-gpu-1"))["metadata"]!["labels"]!["disk"]).ShouldBe("slow");
        await stage.ShouldBeAsPlannedAsync();
        (await stage.RunAsync("bootstrap", "demo")).ShouldSucceed().Summary["changes"].ShouldBe("0");

        (await stage.RunAsync("worker-remove", "demo", "--pool", "gpu", "--workers", "0")).ShouldSucceed();
        (await stage.RunAsync("bootstrap", "demo", "--spec", stage.Spec())).ShouldSucceed();
        await stage.ShouldBeAsPlannedAsync();
        (await stage.RunAsync("teardown", "demo")).ShouldSucceed();
    }

    [Fact]
    public async Task An_upgrade_drains_as_many_workers_at_a_time_as_the_spec_allows()
    {
        await using var stage = new Stage();
        var spec = stage.Spec(1, 4, "addOns: { coreDns: false, metricsServer: false, ingress: none, volumes: false, networkPolicies: false }\nmaintenance: { maxUnavailable: 2 }");
        await stage.BootstrapAsync(spec);
        var upgrade = (await stage.RunAsync("upgrade", "demo", "--to", "v1.37.1")).ShouldSucceed();
        var (open, most) = (new HashSet<string>(StringComparer.Ordinal), 0);
        foreach (var line in upgrade.Lines.Where(line => line["node"].StartsWith("demo-worker", StringComparison.Ordinal)))
        {
            open.Add(line["node"]);
            most = Math.Max(most, open.Count);
            if (line["activity"] == "Turn.Workloads" && line.Event == "Completed")
                open.Remove(line["node"]);
        }

        (open.Count, most).ShouldBe((0, 2));
        await stage.ShouldBeAsPlannedAsync();
    }

    private static async Task<Ended> BootstrapAsync(Stage stage, string pool) =>
        (await stage.RunAsync("bootstrap", "demo", "--spec", stage.Spec(more: $"addOns: {{ coreDns: false, metricsServer: false, ingress: none, volumes: false, networkPolicies: false }}\nworkerPools: [{{{pool}}}]"))).ShouldSucceed();

    private static async Task<JsonObject> NodeAsync(Stage stage, string name) => JsonNode.Parse((await stage.KubectlAsync("get", "node", name, "-o", "json")).ShouldSucceed().Output)!.AsObject();

    private static async Task<IReadOnlyList<(string Name, string? Id)>> InstancesAsync(Stage stage)
    {
        await using var records = stage.Records;
        return [.. (await records.Ledger.ListAsync("demo", TestContext.Current.CancellationToken)).Where(entry => entry.Kind == ResourceKinds.Instance).Select(entry => (entry.Name, entry.ResourceId))];
    }
}
