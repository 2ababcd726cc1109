using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Meetings;
using static Masterplan.Rehearsals.Harness.Applications;

namespace Masterplan.Scenarios.WorstDay;

public sealed class RecoverTests
{
    [Theory]
    [InlineData("deleted deleted well", 2, "rebuilt from a surviving master")]
    [InlineData("dead stopped dead", 2, "rebuilt from a surviving master")]
    [InlineData("stopped dead well", 1, "the lost masters are replaced")]
    [InlineData("stopped hanging stopped", 0, "is rebooted")]
    [Trait("Needs", "system")]
    public async Task Writes_after_the_last_backup_survive_while_one_master_does(string fates, int replaced, string announced)
    {
        await using var stage = new Stage();
        await WriteAroundBackupAsync(stage);
        await StrikeAsync(stage, fates);
        (await stage.StatusAsync())["findings"].ShouldContain("masterplan recover demo");
        (await stage.SucceedAsync("recover demo --dry-run")).Summary["losses"].ShouldContain(announced);

        var changes = await stage.ChangesAsync((await stage.SucceedAsync("recover demo")).Run);

        changes.Count(change => change.Contains("Creating instance")).ShouldBe(replaced);
        await ShouldExistAsync(stage, "configmap/early", "configmap/late");
        await stage.ShouldHaveAllMembersAsync();
        (await stage.SucceedAsync("recover demo")).Summary["changes"].ShouldBe("0");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Without_a_master_the_newest_complete_backup_is_restored()
    {
        await using var stage = new Stage();
        await WriteAroundBackupAsync(stage);
        await stage.SucceedAsync("backup demo");
        var ids = (await stage.SucceedAsync("backup demo --list")).Lines.Select(line => line["id"]).ToList();
        await using (var records = stage.Records)
            records.OpenSecrets().DeleteAll($"clusters/demo/backups/{ids[0]}/kubernetes");
        await StrikeAsync(stage, "deleted dead deleted");
        (await stage.SucceedAsync("recover demo --dry-run")).Summary["losses"].ShouldContain($"The cluster returns to backup {ids[1]}");

        await stage.SucceedAsync("recover demo");

        await ShouldExistAsync(stage, "configmap/early");
        await ShouldBeGoneAsync(stage, "configmap/late");
    }

    [Fact]
    [Trait("Needs", "system")]
    public async Task Backup_that_is_ahead_of_the_survivor_wins()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(masters: 3);
        await StrikeAsync(stage, "well well stopped");
        await stage.CreateConfigMapAsync("missed");
        await stage.SucceedAsync("backup demo");
        await stage.CreateConfigMapAsync("late");
        await StrikeAsync(stage, "deleted deleted");
        await stage.KillRehearsalAsync();

        (await stage.SucceedAsync("recover demo")).Summary["warnings"]
            .ShouldContain("and the survivors only");

        await ShouldExistAsync(stage, "configmap/missed");
        await ShouldBeGoneAsync(stage, "configmap/late");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Recovery_needs_no_backup_and_survives_kills()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(masters: 3);
        await stage.CreateConfigMapAsync("late");
        await StrikeAsync(stage, "deleted well dead");
        await stage.SucceedAsync("recover demo --dry-run");

        (await new Interruptions(stage).AtCheckpointsAsync(["recover", "demo"], _ => 7)).ShouldSucceed();

        await ShouldExistAsync(stage, "configmap/late");
    }

    [Fact]
    public async Task Nothing_is_touched_if_no_node_answers_or_nothing_is_left()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await stage.HangAsync("demo-master-1");
        await stage.HangAsync("demo-worker-1");
        (await stage.RefuseAsync("recover demo --yes")).ShouldContain("Check this host's network");

        await StrikeAsync(stage, "deleted");
        (await stage.RefuseAsync("recover demo --yes")).ShouldContain("no complete backup");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Restore_continues_when_silent_masters_are_deleted_and_saves_the_survivors_data()
    {
        await using var stage = new Stage();
        await WriteAroundBackupAsync(stage);
        await StrikeAsync(stage, "dead dead well");
        var waiting = (await stage.RunAsync("restore", "demo")).ShouldExitWith(3);
        await StrikeAsync(stage, "deleted deleted well");

        await stage.SucceedAsync($"runs retry {waiting.Run}");

        await ShouldBeGoneAsync(stage, "configmap/late");
        await stage.SucceedAsync("undelete demo --namespace default --object cm/late");
        await ShouldExistAsync(stage, "configmap/late");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Dead_machines_stay_while_the_survivors_data_is_not_saved_even_after_a_skip()
    {
        await using var stage = new Stage();
        await WriteAroundBackupAsync(stage);
        await StrikeAsync(stage, "dead dead well");
        var survivor = await stage.MachineAsync("demo-master-3");
        survivor.IsDiskFull = true;
        var run = (await stage.RunAsync("recover", "demo")).ShouldExitWith(3).Run;

        (await stage.RunAsync("runs", "skip", run)).ShouldExitWith(3);

        (await stage.ChangesAsync(run)).ShouldNotContain(change => change.Contains("Deleting"));
        await stage.SucceedAsync($"runs cancel {run}");
        survivor.IsDiskFull = false;
        survivor.Disk.Delete("/var/lib/infra-etcd/member/snap/db");
        (await stage.SucceedAsync("recover demo")).Summary["warnings"].ShouldContain("No master has readable data of infra-etcd");
        await ShouldExistAsync(stage, "configmap/late");
    }

    [Fact]
    [Trait("Needs", "system")]
    public async Task New_machine_that_never_answered_is_no_proof_that_the_network_works()
    {
        await using var stage = new Stage();
        await WriteAroundBackupAsync(stage);
        await using (var records = stage.Records)
            await records.Clusters.RememberAsync("demo", "demo-master-1", row => row.ForgetMachine(isMember: true));
        await StrikeAsync(stage, "hanging hanging hanging");
        await stage.HangAsync("demo-worker-1");

        (await stage.RefuseAsync("recover demo --yes")).ShouldContain("No node answers");
    }

    [Fact]
    [Trait("Needs", "system")]
    public async Task Only_master_that_a_cancelled_recovery_has_deleted_is_not_followed_by_an_empty_cluster()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await stage.CreateConfigMapAsync("early");
        await stage.SucceedAsync("backup demo");
        await StrikeAsync(stage, "deleted");
        await using (var records = stage.Records)
        {
            var plan = await records.Clusters.PlanAsync("demo");
            await records.Clusters.ForgetNodeAsync(plan, plan.Masters[0]);
        }

        (await stage.StatusAsync())["findings"].ShouldContain("out of service. Run");
        (await stage.RefuseAsync("bootstrap demo")).ShouldContain("No master is left");
        await stage.SucceedAsync("recover demo");

        await ShouldExistAsync(stage, "configmap/early");
    }

    [Theory]
    [Trait("Length", "long")]
    [InlineData("deleted well well")]
    [InlineData("deleted deleted deleted")]
    public async Task Masters_return_although_the_elastic_ip_was_deleted(string fates)
    {
        await using var stage = new Stage();
        await WriteAroundBackupAsync(stage);
        using var portal = new Portal(stage);
        var address = (await portal.Cloud.ElasticIps.ListAsync()).Single();
        foreach (var number in Enumerable.Range(1, 3))
        {
            var master = await portal.InstanceAsync($"demo-master-{number}");
            await portal.FinishAsync(await portal.Cloud.ElasticIps.DetachAsync(address.Id, master.Id));
        }

        await portal.FinishAsync(await portal.Cloud.ElasticIps.DeleteAsync(address.Id));
        await StrikeAsync(stage, fates);

        var recovered = await stage.SucceedAsync("recover demo");

        recovered.Summary["warnings"].ShouldContain($"{address.Ip} was deleted");
        await stage.SucceedAsync("bootstrap demo");
        await stage.ShouldHaveAllMembersAsync();
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_compaction_does_not_harm_a_recovery_that_is_suspended_before_its_swap()
    {
        await using var stage = new Stage();
        await WriteAroundBackupAsync(stage);
        await using var third = await stage.DoorAsync("demo-master-3");
        await StrikeAsync(stage, "deleted deleted well");
        await KubeletAsync("stop");
        var recovery = (await stage.RunAsync("recover", "demo")).ShouldExitWith(3);
        recovery.Lines.Last(line => line.Event == "Started")["activity"].ShouldBe("Restore");
        var compaction = (await stage.RunAsync("compact", "demo")).ShouldExitWith(3);
        await KubeletAsync("start");

        await stage.SucceedAsync($"runs retry {recovery.Run}");

        await stage.SucceedAsync($"runs retry {compaction.Run}");
        await ShouldExistAsync(stage, "configmap/early", "configmap/late");
        await stage.ShouldHaveAllMembersAsync();

        async Task KubeletAsync(string verb) =>
            (await third.RunAsync(new("systemctl", verb, "kubelet.service"))).Succeeded.ShouldBeTrue();
    }

    private static async Task WriteAroundBackupAsync(Stage stage)
    {
        await stage.BootstrapAsync(masters: 3);
        await stage.CreateConfigMapAsync("early");
        await stage.SucceedAsync("backup demo");
        await stage.CreateConfigMapAsync("late");
    }

    private static async Task StrikeAsync(Stage stage, string fates)
    {
        using var portal = new Portal(stage);
        foreach (var (index, fate) in fates.Split(' ').Index())
        {
            var name = $"demo-master-{index + 1}";
            (await stage.MachineAsync(name)).IsBroken = fate == "dead";
            await (fate switch
            {
                "deleted" => portal.DeleteAsync(name),
                "stopped" => portal.PowerOffAsync(name),
                "dead" or "hanging" => stage.HangAsync(name),
                _ => Task.CompletedTask,
            });
        }
    }
}
