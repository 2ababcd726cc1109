using Masterplan.Rehearsal.Faults;
using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios.Workflows;

public sealed class EditedWorkflowTests
{
    [Fact]
    public async Task An_upgrade_that_lost_its_steps_in_the_designer_is_no_success_and_keeps_no_lock()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await using (var records = stage.Records)
        {
            var document = (await records.Definitions.FindAsync("cluster-upgrade", cancellationToken: TestContext.Current.CancellationToken))!.Document;
            var connections = document["root"]!["connections"]!.AsArray();
            connections.Remove(connections.Single(one => (string?)one!["source"]!["activity"] == "Plan"));
            await records.Definitions.ImportAsync(document.ToJsonString(), TestContext.Current.CancellationToken);
        }

        var ended = (await stage.RunAsync("upgrade", "demo", "--to", "v1.37.1")).ShouldExitWith(15);
        ended.Summary["next"].ShouldContain("cluster 'demo' still has Kubernetes v1.36");
        (await stage.RunAsync("status", "demo")).ShouldSucceed().Summary["disruptionLock"].ShouldBe("");
        var remote = await stage.ServeAsync(TestContext.Current.CancellationToken);
        (await remote.RunAsync("upgrade", "demo", "--to", "v1.37.1")).ShouldExitWith(15).Summary["next"].ShouldContain("cluster 'demo' still has Kubernetes v1.36");
        await remote.StopAsync();
    }

    [Theory]
    [InlineData("cluster-upgrade", "Workers", "upgrade demo --to v1.37.1", "node 'demo-worker-1' runs v1.36.8 instead of v1.37.1")]
    [InlineData("worker-remove", "RemoveNodes", "worker-remove demo --workers 1", "has 2 workers")]
    [InlineData("worker-add", "ConfigureWorkers WorkersReady", "worker-add demo --workers 3", "node 'demo-worker-3' has not joined")]
    [InlineData("cluster-backup", "BackUp", "backup demo", "cluster 'demo' has no new backup")]
    [InlineData("renewal-nodes", "ConfigureWorkers", "certificates demo --renew --all", "'demo-worker-1' still has its old certificates")]
    [InlineData("encryption-key-rotation", "CleanMasters", "certificates demo --rotate-encryption-key", "still has an old encryption key")]
    public async Task A_workflow_that_only_changes_the_records_is_no_success(string workflow, string steps, string command, string missed)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(workers: 2);
        await RemoveAsync(stage, workflow, steps.Split(' '));

        (await stage.RunAsync(command.Split(' '))).ShouldExitWith(15).Summary["next"].ShouldContain(missed);
    }

    [Fact]
    public async Task An_upgrade_that_leaves_out_a_worker_is_not_recorded_and_the_worker_is_a_finding()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await RemoveAsync(stage, "cluster-upgrade", "Workers");

        var run = (await stage.RunAsync("upgrade", "demo", "--to", "v1.36.9")).ShouldExitWith(15).Run;

        (await StatusAsync()).ShouldMatch("(?s)'upgrade' stopped halfway.*is between v1.36.8 and v1.36.9");
        (await stage.RunAsync("runs", "dismiss", run)).ShouldSucceed();
        var dismissed = await StatusAsync();
        dismissed.ShouldNotContain("stopped halfway");
        dismissed.ShouldContain("'demo-worker-1' is v1.36.8 instead of v1.36.9");

        async Task<string> StatusAsync() => (await stage.RunPlainAsync("status", "demo")).Output;
    }

    [Fact]
    public async Task A_run_whose_goal_could_not_be_checked_is_no_success()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await RemoveAsync(stage, "os-maintenance", "Next");
        await stage.HangAsync("demo-worker-1");

        var ended = (await stage.RunAsync("maintenance", "demo", "--now")).ShouldExitWith(15);

        ended.Summary["next"].ShouldContain("its goal could not be checked");
    }

    [Fact]
    public async Task A_maintenance_that_reboots_no_node_is_no_success()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await RemoveAsync(stage, "os-maintenance", "Next");
        (await stage.RunAsync("rehearsal", "os-update")).ShouldSucceed();

        var ended = (await stage.RunAsync("maintenance", "demo", "--now")).ShouldExitWith(15);

        ended.Summary["next"].ShouldContain("node 'demo-master-1' still waits for its reboot");
    }

    [Fact]
    public async Task A_node_that_was_skipped_with_a_warning_excuses_no_other()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(workers: 2);
        await RemoveAsync(stage, "renewal-nodes", "ConfigureWorkers");
        using var portal = new Portal(stage);
        await portal.PowerOffAsync("demo-worker-1");

        var ended = (await stage.RunAsync("certificates", "demo", "--renew", "--all")).ShouldExitWith(15);

        ended.Summary["warnings"].ShouldContain("is away and was skipped");
        ended.Summary["next"].ShouldContain("'demo-worker-2' still has its old certificates");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_compaction_that_leaves_etcd_full_is_no_success()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await RemoveAsync(stage, "etcd-compaction", "CompactKubernetes");
        (await stage.RunAsync("bootstrap", "demo", "--faults", FaultNames.EtcdFull)).ShouldExitWith(3);

        (await stage.RunAsync("compact", "demo")).ShouldExitWith(15).Summary["next"].ShouldContain("kubernetes-etcd is still full");
    }

    private static async Task RemoveAsync(Stage stage, string workflow, params string[] steps)
    {
        await using var records = stage.Records;
        var document = (await records.Definitions.FindAsync(workflow, cancellationToken: TestContext.Current.CancellationToken))!.Document;
        var (activities, connections) = (document["root"]!["activities"]!.AsArray(), document["root"]!["connections"]!.AsArray());
        foreach (var step in steps)
        {
            var next = connections.Single(one => (string?)one!["source"]!["activity"] == step)!;
            foreach (var before in connections.Where(one => (string?)one!["target"]!["activity"] == step))
                before!["target"] = next["target"]!.DeepClone();
            connections.Remove(next);
            activities.Remove(activities.Single(one => (string?)one!["id"] == step));
        }

        await records.Definitions.ImportAsync(document.ToJsonString(), TestContext.Current.CancellationToken);
    }
}
