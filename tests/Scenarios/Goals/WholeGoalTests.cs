using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Bootstrap;
using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Meetings;
using Masterplan.Scenarios.WorstDay;
using static Masterplan.Rehearsals.Harness.Applications;

namespace Masterplan.Scenarios.Goals;

public sealed class WholeGoalTests
{
    [Fact]
    public void Every_operation_that_changes_nodes_declares_its_goal()
    {
        var without =
            from operation in Operation.All
            where operation.Footprint.Reach is Reach.Disruptive or Reach.Alone or Reach.Final
            where operation.GetType().GetMethod(nameof(Operation.GoalsOf))!.DeclaringType == typeof(Operation)
            select operation.Id;

        without.ShouldBeEmpty();
    }

    [Fact]
    public async Task Simulated_bucket_has_the_records_of_the_last_run_whichever_backup_is_fetched()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        (await stage.ApplyAsync(workers: 1, "backup: {bucket: copies}")).ShouldSucceed();
        await stage.SucceedAsync("backup demo");
        var older = (await stage.SucceedAsync("backup demo --list")).Summary["id"];
        stage.Pass(TimeSpan.FromMinutes(1));
        await stage.SucceedAsync("backup demo");
        await stage.SucceedAsync("worker-add demo --workers 2");

        await stage.KillRehearsalAsync();
        Array.ForEach(Directory.GetFiles(stage.Data), File.Delete);
        await stage.SucceedAsync(
            $"backup demo --fetch https://sos-ch-gva-2.exo.io/copies/rehearsal --backup {older}");

        (await stage.StatusAsync())["nodes"].ShouldContain("demo-worker-2");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Production_preset_backs_up_and_upgrades_without_an_account()
    {
        await using var stage = new Stage();
        var spec = new FirstSpec("demo") { Preset = FirstSpec.Production }.WithNetworks("127.0.0.0/8");
        await stage.SucceedAsync($"apply demo --yes --spec {stage.Write(spec.Yaml)}");

        await stage.SucceedAsync("backup demo");
        await stage.SucceedAsync("upgrade demo --to v1.36.12");

        (await stage.SucceedAsync("backup demo --verify")).Summary["report"].ShouldContain("demo-backups");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Worker_that_is_added_while_the_spare_one_leaves_has_the_new_version()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        (await stage.ApplyAsync(workers: 1, "maintenance: {maxSurge: 1}")).ShouldSucceed();
        string[] upgrade = ["upgrade", "demo", "--to", Meeting.Patch];
        using var first = stage.Start(upgrade);
        await first.NextAsync(line => line.Event == "Completed" && line["activity"] == "MarkPending");
        await first.KillAsync();
        await stage.GuardAsync("demo-worker-spare1");
        var run = (await stage.RunAsync(upgrade)).ShouldExitWith(3).Run;

        await stage.SucceedAsync("worker-add demo --workers 2");
        await stage.KubectlSucceedsAsync("delete pdb/web deployment/web");
        await stage.SucceedAsync($"runs retry {run}");

        var versions = await ReadAsync(stage, "nodes", "items[*].status.nodeInfo.kubeletVersion");
        versions.Split(' ').ShouldBe([Meeting.Patch, Meeting.Patch, Meeting.Patch]);
    }

    [Fact]
    [Trait("Needs", "system")]
    public async Task Release_returns_with_its_objects_outside_the_namespace_and_other_rights_are_named()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var chart = Chart(
            "namespace: shop,",
            "{apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {name: reader}}",
            "{apiVersion: v1, kind: ConfigMap, metadata: {name: dashboard, namespace: default}}");
        await stage.SucceedAsync($"bootstrap demo --spec {Spec(stage, $"charts: [{chart}]")}");
        await stage.KubectlSucceedsAsync(
            "create clusterrolebinding manual --clusterrole reader --serviceaccount shop:ci");
        await stage.SucceedAsync("backup demo");
        await stage.KubectlSucceedsAsync(
            "delete ns/shop clusterrole/reader cm/dashboard clusterrolebinding/manual");

        var plan = await stage.SucceedAsPlannedAsync("undelete demo --namespace shop");

        await ShouldExistAsync(stage, "clusterrole/reader", "configmap/dashboard");
        await ShouldBeGoneAsync(stage, "clusterrolebinding/manual");
        plan.Warnings.ShouldHaveSingleItem().ShouldContain("ClusterRoleBinding manual");

        await stage.SucceedAsync(
            $"bootstrap demo --spec {Spec(stage, $"charts: [{Chart("namespace: shop,")}]")}");
        await stage.SucceedAsync("undelete demo --namespace shop");
        await ShouldBeGoneAsync(stage, "clusterrole/reader", "configmap/dashboard");
    }
}
