using Masterplan.Operations.Catalog;
using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.WorstDay;
using static Masterplan.Rehearsals.Harness.Applications;

namespace Masterplan.Scenarios.Goals;

public sealed class BackupIsThePastTests
{
    /// <summary>No node takes its pod, so it stays unfinished.</summary>
    private const string Job = """
        apiVersion: batch/v1
        kind: Job
        metadata: {name: invoices}
        spec:
          template:
            spec: {restartPolicy: Never, nodeSelector: {batch: ready}, containers: [{name: app, image: app}]}
        """;

    [Fact]
    public void Every_operation_that_restores_etcd_reports_what_has_returned()
    {
        var restoring =
            Operation.All.Where(operation => ShippedSteps.Has(operation.Id, "RestoreEtcd")).ToList();

        restoring.ShouldNotBeEmpty();
        restoring.ShouldAllBe(operation => ShippedSteps.Has(operation.Id, "ReportRestoredWork"));
    }

    [Fact]
    [Trait("Needs", "system")]
    public async Task Restore_keeps_what_was_spared_and_names_Jobs_and_cordons()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await ApplyEntriesAsync(stage, "mode: sync,", "deleteData: true,");
        await stage.KubectlSucceedsAsync($"apply -f {stage.Write(Job)}");
        await stage.SucceedAsync("backup demo");
        await ApplyEntriesAsync(stage, "mode: once,", "deleteData: false,");
        await stage.SucceedAsync($"bootstrap demo --spec {stage.Spec()}");
        await stage.KubectlSucceedsAsync("cordon demo-worker-1");

        var losses = (await stage.SucceedAsync("restore demo --dry-run")).Summary["losses"];
        var warnings = (await stage.SucceedAsync("restore demo")).Summary["warnings"];

        await ShouldExistAsync(stage, "configmap/settings", "deployment/web", "namespace/archive");
        warnings.ShouldContain("default/invoices");
        losses.ShouldMatch("default/invoices.*cordon.*demo-worker-1");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Job_that_was_unfinished_in_the_backup_is_undeleted_only_by_name()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await stage.KubectlSucceedsAsync($"apply -f {stage.Write(Job)}");
        await stage.SucceedAsync("backup demo");
        await stage.KubectlSucceedsAsync("delete job invoices");

        var whole = await stage.SucceedAsync("undelete demo --namespace default");

        await ShouldBeGoneAsync(stage, "job/invoices");
        whole.Summary["warnings"].ShouldContain("--object job.batch/invoices");
        await stage.SucceedAsync("undelete demo --namespace default --object job.batch/invoices");
        await ShouldExistAsync(stage, "job/invoices");
    }

    private static Task<Ended> ApplyEntriesAsync(Stage stage, string mode, string data)
    {
        var settings =
            Manifest("settings", mode, "{apiVersion: v1, kind: ConfigMap, metadata: {name: settings}}");
        var archive =
            Manifest("archive", data, "{apiVersion: v1, kind: Namespace, metadata: {name: archive}}");
        var spec = Spec(stage, $"manifests: [{settings}, {archive}]\ncharts: [{Chart(mode)}]");
        return stage.SucceedAsync($"bootstrap demo --spec {spec}");
    }
}
