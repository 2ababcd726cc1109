using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios.Plan;

/// <summary>Only a change of the spec replaces a machine.</summary>
public sealed class ChangedMachinesTests
{
    private const string Bare = "addOns: { coreDns: false, metricsServer: false, ingress: none, volumes: false, networkPolicies: false }";

    [Fact]
    public async Task Workers_that_were_changed_in_the_portal_are_reported_and_stay()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(workers: 2);
        using var portal = new Portal(stage);
        await portal.ResizeAsync("demo-worker-1", 200);
        await portal.ScaleAsync("demo-worker-2", "standard.extra-large");
        var before = await IdsAsync(portal);

        var plan = (await stage.RunAsync("plan", "demo", "--exit-code")).ShouldExitWith(17);
        plan.Texts("losses").ShouldBeEmpty();
        plan.Texts("drift").Count.ShouldBe(2);
        var warnings = (await stage.RunAsync("bootstrap", "demo", "--spec", stage.Spec(1, 3))).ShouldSucceed().Summary["warnings"];

        warnings.ShouldContain("a disk of 200 GiB instead of 100");
        warnings.ShouldContain("the type standard.extra-large instead of standard.large");
        before.ShouldBeSubsetOf(await IdsAsync(portal));
    }

    [Fact]
    [Trait("Needs", "system")]
    public async Task A_changed_spec_replaces_only_the_workers_that_differ_from_it_and_names_their_losses()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(workers: 2);
        using var portal = new Portal(stage);
        await portal.ResizeAsync("demo-worker-1", 200);
        var resized = await portal.InstanceAsync("demo-worker-1");
        (await stage.KubectlAsync("run", "notes", "--image=example.org/notes", """--overrides={"spec":{"nodeName":"demo-worker-2"}}""")).ShouldSucceed();

        var plan = await stage.ShouldRunAsPlannedAsync("--spec", stage.Write($"masters: {{count: 1}}\nworkers: {{count: 2, diskGib: 200}}\n{Bare}"));

        plan.Texts("losses").Count.ShouldBe(2);
        plan.Texts("losses")[1].ShouldContain("default/notes");
        (await portal.InstanceAsync("demo-worker-1")).Id.ShouldBe(resized.Id);
        (await portal.InstanceAsync("demo-worker-2")).DiskSize.ShouldBe(200);
        await stage.ShouldHaveNothingToDoAsync();
    }

    [Fact]
    [Trait("Needs", "system")]
    public async Task Masters_get_a_new_type_and_disk_one_at_a_time_and_keep_the_objects()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(masters: 3);
        using var portal = new Portal(stage);
        await stage.CreateConfigMapAsync("kept");

        var spec = stage.Write($"masters: {{count: 3, instanceType: standard.large, diskGib: 80}}\nworkers: {{count: 1}}\n{Bare}");
        (await stage.ShouldRunAsPlannedAsync("--spec", spec)).Texts("losses").Count.ShouldBe(3);

        (await portal.InstanceAsync("demo-master-3")).DiskSize.ShouldBe(80);
        (await stage.KubectlAsync("get", "configmap", "kept")).ShouldSucceed();
        await stage.ShouldBeAsPlannedAsync();
        await stage.ShouldHaveNothingToDoAsync();
    }

    [Fact]
    public async Task An_only_master_is_not_replaced_but_may_be_changed_in_the_portal()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var spec = stage.Write($"masters: {{count: 1, diskGib: 80}}\nworkers: {{count: 1}}\n{Bare}");
        (await stage.RunAsync("bootstrap", "demo", "--spec", spec)).ShouldExitWith(2).Errors.ShouldContain("an only master cannot be replaced");
        await stage.ShouldHaveNothingToDoAsync();

        using var portal = new Portal(stage);
        await portal.ResizeAsync("demo-master-1", 80);
        (await stage.RunAsync("bootstrap", "demo", "--spec", spec)).ShouldSucceed();
        await stage.ShouldHaveNothingToDoAsync();
    }

    [Fact]
    public async Task Existing_nodes_get_the_binaries_of_a_changed_spec()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(masters: 3);
        const string Versions = "etcd: {version: v3.6.19}\nnetwork: {flannelVersion: v0.28.12, cniPluginsVersion: v1.9.2}";

        var plan = await stage.ShouldRunAsPlannedAsync("--spec", stage.Spec(3, 1, $"{Bare}\n{Versions}"));

        plan.Steps("restart").Count(step => step.Contains("infra-etcd", StringComparison.Ordinal)).ShouldBe(3);
        plan.Steps("restart").Count(step => step.Contains("flanneld", StringComparison.Ordinal)).ShouldBe(4);
        await stage.ShouldHaveNothingToDoAsync();
    }

    private static async Task<List<Guid>> IdsAsync(Portal portal) => [.. (await portal.Cloud.Instances.ListAsync()).Select(instance => instance.Id)];
}
