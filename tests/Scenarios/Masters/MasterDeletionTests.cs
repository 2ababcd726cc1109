using System.Text.Json.Nodes;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Runbooks;
using Masterplan.Scenarios.WorstDay;
using Masterplan.Tests.Support;

namespace Masterplan.Scenarios.Masters;

/// <summary>No run deletes a master that etcd needs, whatever has happened since the run's first check.</summary>
public sealed class MasterDeletionTests
{
    private const string Leaving = "demo-master-3";
    private const string Other = "demo-master-2";
    private const string Replace = $"master-replace demo {Leaving}";
    private const string NoQuorum = $"etcd has no quorum without '{Leaving}'";
    private const string NoAddOns =
        "addOns: { coreDns: false, metricsServer: false, ingress: none, volumes: false, networkPolicies: false }";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_replacement_waits_for_a_master_that_fails_during_the_drain_and_continues_when_it_is_back()
    {
        await using var stage = await StartAsync();
        var old = await InstanceAsync(stage, Leaving);
        using var run = stage.Start(Replace.Split(' '));
        await UntilStartedAsync(run, "Turn.LastDrain");
        await stage.HangAsync(Other);

        var waiting = await UntilRefusedAsync(run);

        waiting.ShouldContain(Other);
        (await InstanceAsync(stage, Leaving)).ShouldBe(old);
        await RebootAsync(stage, Other);
        var changes = await stage.ChangesAsync((await run.EndAsync()).ShouldSucceed().Run);
        string.Join('\n', changes).ShouldMatch("(?s)kube-apiserver.yaml removed.*Deleting instance");
        (await InstanceAsync(stage, Leaving)).ShouldNotBe(old);
        await stage.ShouldHaveAllMembersAsync();
    }

    [Theory]
    [Trait("Length", "long")]
    [InlineData(Replace, "infra", "")]
    [InlineData(Replace, "kubernetes", "")]
    [InlineData(Replace, "infra", "430744d9")]
    [InlineData(Replace, "kubernetes", "daf683ad")]
    [InlineData($"rotate demo --leak {Leaving}", "infra", "")]
    public async Task An_attempt_after_a_crash_checks_both_etcd_clusters_again(string command, string etcd, string release)
    {
        await using var stage = await StartAsync();
        if (release.Length > 0)
            await PublishAsync(stage, release, "master-replace", "node-remove");
        var old = await InstanceAsync(stage, Leaving);
        await KillAtAsync(stage, "DeleteInstance", command.Split(' '));
        var startMember = await StopMemberAsync(stage, Other, etcd);

        using var run = stage.Start(command.Split(' '));

        (await UntilRefusedAsync(run)).ShouldContain($"{etcd}-etcd has no quorum");
        (await InstanceAsync(stage, Leaving)).ShouldBe(old);
        await startMember();
        (await run.EndAsync()).ShouldSucceed();
        await stage.ShouldHaveAllMembersAsync();
    }

    [Theory]
    [Trait("Length", "long")]
    [InlineData("apply")]
    [InlineData("bootstrap")]
    public async Task A_spec_with_other_masters_deletes_none_that_etcd_needs(string command)
    {
        await using var stage = await StartAsync();
        var old = await InstanceAsync(stage, "demo-master-1");
        var spec = stage.Write($"masters: {{count: 3, diskGib: 77}}\nworkers: {{count: 1}}\n{NoAddOns}\n");
        using var run = stage.Start(command, "demo", "--spec", spec, "--yes");
        await UntilStartedAsync(run, "Turn.LastDrain");
        await stage.HangAsync(Other);

        var waiting = await UntilRefusedAsync(run);

        waiting.ShouldContain(Other);
        (await InstanceAsync(stage, "demo-master-1")).ShouldBe(old);
        await RebootAsync(stage, Other);
        (await run.EndAsync()).ShouldSucceed();
        await stage.ShouldHaveAllMembersAsync();
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_master_that_is_lost_for_good_during_the_drain_is_replaced_as_the_incident_advises()
    {
        await using var stage = await StartAsync();
        var old = await InstanceAsync(stage, Leaving);
        await KillAtAsync(stage, "Turn.LastDrain", Replace.Split(' '));
        await stage.HangAsync(Other);

        var suspended = (await stage.RunAsync(Replace.Split(' '))).ShouldExitWith(3);

        suspended.Incidents.ShouldHaveSingleItem().ShouldContain(NoQuorum);
        $"{suspended.Summary}".ShouldContain("master-lost");
        await stage.SucceedAsync($"runs cancel {suspended.Run}");
        await stage.SucceedAsync($"master-replace demo {Other}");
        (await InstanceAsync(stage, Leaving)).ShouldBe(old);
        await stage.ShouldHaveAllMembersAsync();
    }

    [Theory]
    [Trait("Length", "long")]
    [InlineData(Replace)]
    [InlineData("recover demo")]
    public async Task A_dead_master_is_kept_while_no_other_master_can_be_read(string command)
    {
        string[] others = ["demo-master-1", Other];
        await using var stage = await StartAsync();
        var old = await InstanceAsync(stage, Leaving);
        (await stage.MachineAsync(Leaving)).IsBroken = true;
        await stage.HangAsync(Leaving);
        await KillAtAsync(stage, "DeleteInstance", command.Split(' '));
        foreach (var master in others)
            await stage.HangAsync(master);

        using var again = stage.Start(command.Split(' '));
        await Task.Delay(TimeSpan.FromMinutes(10), stage.Clock, Token);

        (await InstanceAsync(stage, Leaving)).ShouldBe(old);
        foreach (var master in others)
            await RebootAsync(stage, master);
        (await again.EndAsync()).ShouldSucceed();
        await stage.ShouldHaveAllMembersAsync();
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_removal_keeps_its_masters_while_a_member_that_stays_is_away()
    {
        const string Remove = "master-remove demo --masters 1";
        await using var stage = await StartAsync();
        var old = await InstanceAsync(stage, Leaving);
        await KillAtAsync(stage, "DeleteMasters", Remove.Split(' '));
        var startMember = await StopMemberAsync(stage, "demo-master-1", "infra");

        using var run = stage.Start(Remove.Split(' '));

        (await run.NextAsync(line => line.Text.Contains("Of the masters that stay"))).ShouldNotBeNull();
        (await InstanceAsync(stage, Leaving)).ShouldBe(old);
        await startMember();
        (await run.EndAsync()).ShouldSucceed();
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_users_step_waits_for_the_quorum_but_the_first_teardown_does_not()
    {
        await using var stage = await StartAsync();
        await PublishAsync(stage, "a1644880", "cluster-teardown");
        await using (var records = stage.Records)
            await records.Definitions.ImportAsync(OwnDeletion().ToJsonString(), Token);
        await stage.HangAsync(Other);

        var failed = (await stage.RunAsync("run", "own-deletion", "demo")).ShouldExitWith(15);

        failed.Lines.ShouldContain(line => line["message"].Contains(NoQuorum));
        await stage.SucceedAsync("teardown demo");
        await stage.ShouldBeEmptyAsync();
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Parallel_deletions_take_only_one_master()
    {
        await using var stage = await StartAsync();
        var both = Runbook.Step("Elsa.Parallel");
        both["activities"] = new JsonArray(DeletionOf(Other), DeletionOf(Leaving));
        await Runbook.PublishAsync(stage, both);

        var stopped = await stage.RunAsync(Runbook.Run);

        stopped.Output.ShouldContain("waits until another step has finished");
        stopped.Output.ShouldContain("has no quorum without");
        new[] { await InstanceAsync(stage, Other), await InstanceAsync(stage, Leaving) }.OfType<Guid>().ShouldHaveSingleItem();

        static JsonObject DeletionOf(string node) => Runbook.Step("DeleteInstance", new { node, deadline = "5m" });
    }

    private static JsonNode OwnDeletion() => JsonNode.Parse($$"""
        {"definitionId": "own-deletion", "inputs": [{"name": "Cluster", "type": "String"}],
         "root": {"id": "All", "type": "Elsa.Sequence", "activities": [
          {"id": "Delete", "type": "Masterplan.DeleteInstance",
           "node": {"expression": {"type": "Literal", "value": "{{Leaving}}"} },
           "deadline": {"expression": {"type": "Literal", "value": "00:01:00"} } }]} }
        """)!;

    private static async Task<Stage> StartAsync()
    {
        var stage = new Stage();
        await stage.BootstrapAsync(masters: 3, workers: 1);
        return stage;
    }

    private static async Task PublishAsync(Stage stage, string release, params string[] workflows)
    {
        await using var records = stage.Records;
        foreach (var workflow in workflows)
        {
            var file = Repository.PathOf("tests", "Released", "Workflows", release, $"{workflow}.json");
            await records.Definitions.ImportAsync(await File.ReadAllTextAsync(file, Token), Token);
        }
    }

    private static async Task UntilStartedAsync(Running run, string step)
    {
        if (await run.NextAsync(line => line.Event == "Started" && line["activity"] == step) is null)
            Assert.Fail($"The step {step} has not started: {await run.EndAsync()}");
    }

    private static async Task KillAtAsync(Stage stage, string step, string[] command)
    {
        using var run = stage.Start(command);
        await UntilStartedAsync(run, step);
        await run.KillAsync();
    }

    private static async Task<string> UntilRefusedAsync(Running run)
    {
        var line = await run.NextAsync(line => line["activity"] == "DeleteInstance" && line.Text.Contains("has no quorum without"));
        return line.ShouldNotBeNull("The deletion has not waited for etcd.").Text;
    }

    /// <summary>Returns the way to start the member again.</summary>
    private static async Task<Func<Task>> StopMemberAsync(Stage stage, string master, string etcd)
    {
        const string Manifest = $"{NodePaths.Manifests}/{StaticPods.Etcd}.yaml";
        var machine = await stage.MachineAsync(master);
        if (etcd == EtcdCluster.Infra.Id)
        {
            await SystemctlAsync("stop");
            return () => SystemctlAsync("start", "--no-block");
        }

        var manifest = machine.Disk.ReadText(Manifest)!;
        machine.Disk.Delete(Manifest);
        await stage.UntilAsync(() => Task.FromResult(!machine.Network.Runs(StaticPods.Etcd)));
        return () =>
        {
            machine.Disk.WriteText(Manifest, manifest, "0600");
            return Task.CompletedTask;
        };

        async Task SystemctlAsync(params string[] arguments)
        {
            await using var node = await stage.DoorAsync(master);
            (await node.RunAsync(new(["systemctl", .. arguments, NodeUnits.InfraEtcd]), Token)).Succeeded.ShouldBeTrue();
        }
    }

    private static async Task RebootAsync(Stage stage, string master)
    {
        using var portal = new Portal(stage);
        await portal.RebootAsync(master);
    }

    private static async Task<Guid?> InstanceAsync(Stage stage, string name)
    {
        using var cloud = stage.Cloud();
        return (await cloud.Instances.ListAsync()).SingleOrDefault(one => one.Name == name && !one.IsLeaving)?.Id;
    }
}
