using System.Text.Json.Nodes;
using Masterplan.Activities.Safeguards.Frames;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Operations.Catalog;
using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Meetings;
using Masterplan.Scenarios.Simulation;
using Masterplan.Tests.Support;

namespace Masterplan.Scenarios.Turns;

public sealed class SafeguardTests
{
    private const string Release03 = "4d4f975d";
    private const string Release04 = "daf683ad";

    [Fact]
    public void Every_operation_that_changes_nodes_declares_its_safeguards()
    {
        var bare = ClusterWorkflows.Ids
            .Where(id => ClusterWorkflows.FootprintOf(id).Reach is Reach.Disruptive or Reach.Alone)
            .Except(SafeguardRules.Operations.Keys);

        bare.ShouldBe(["cluster-apply", "cluster-unprotect"], ignoreOrder: true);
    }

    [Theory]
    [InlineData("End")]
    [InlineData("Finish")]
    [InlineData("Complete")]
    public async Task An_upgrade_that_was_edited_before_gates_existed_stops_a_bad_version_at_its_first_node(string end)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var edited = Released(Release03, "node-upgrade");
        edited.Step("DrainAndUpgrade")["deadline"]!["expression"]!["value"] = "02:00:00";
        edited.Step("End")["type"] = $"Elsa.{end}";
        await PublishAsync(stage, edited);
        (await stage.MachineAsync("demo-master-1")).World.VersionsThatCutOffPods.Add(Meeting.Patch);

        var ended = (await stage.RunAsync("upgrade", "demo", "--to", Meeting.Patch)).ShouldExitWith(3);

        ended.Incidents.ShouldHaveSingleItem().ShouldContain("Node 'demo-master-1' did not pass the gate");
        (await stage.ChangesAsync(ended.Run)).ShouldNotContain(change => change.Contains("cordon") && change.Contains("worker"));
    }

    [Theory]
    [InlineData(true, "TakeRebootLock Drain Reboot")]
    [InlineData(false, "Turn.Drain TakeRebootLock Reboot")]
    public async Task A_drawn_drain_keeps_its_place_unless_nothing_leads_to_it(bool isConnected, string order)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var edited = Released(Release04, "node-reboot");
        var drain = edited.Step("Drain");
        if (!isConnected)
            edited.Without("Drain")["root"]!["activities"]!.AsArray().Add(drain);
        await PublishAsync(stage, edited);
        (await stage.RunAsync("rehearsal", "os-update")).ShouldSucceed();

        var ended = (await stage.RunAsync("maintenance", "demo", "--now")).ShouldSucceed();

        var steps = ended.Lines
            .Where(line => line.Event == "Completed" && line["node"] == "demo-worker-1")
            .Select(line => line["activity"]);
        steps.Intersect(["TakeRebootLock", "Turn.Drain", "Drain", "Reboot"]).ShouldBe(order.Split(' '));
    }

    [Fact]
    public async Task A_run_does_not_continue_in_a_version_whose_drain_it_has_passed()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var edited = Released(Release04, "node-reboot");
        edited.Step("EtcdHealthy")["etcdCluster"]!["expression"]!["value"] = "typo";
        await PublishAsync(stage, edited);
        (await stage.RunAsync("rehearsal", "os-update")).ShouldSucceed();
        var run = (await stage.RunAsync("maintenance", "demo", "--now")).ShouldExitWith(3).Run;
        await PublishAsync(stage, Released(Release04, "node-reboot").Without("Drain"));

        var refused = await stage.RunAsync("runs", "retry", run, "--latest");

        refused.Errors.ShouldContain("'Drain' is a safeguard that the run still needs");
        (await stage.ChangesAsync(run)).ShouldBeEmpty();
    }

    [Theory]
    [InlineData("worker-replace demo demo-worker-1")]
    [InlineData("maintenance demo --now")]
    public async Task An_operation_does_not_succeed_beside_a_stopped_master(string command)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(masters: 3);
        using var portal = new Portal(stage);
        await portal.PowerOffAsync("demo-master-3");

        var ended = (await stage.RunAsync(command.Split(' '))).ShouldExitWith(3);

        ended.Incidents.ShouldHaveSingleItem().ShouldContain("The control plane is not healthy");
    }

    [Fact]
    [Trait("Length", "long")]
    public Task Drawings_that_end_abruptly_keep_every_promise() => Script
        .Of(masters: 1, "maintenance abrupt-ends@before; cutting-upgrade")
        .ShouldReachAsync("with 'Finish' | os-maintenance has succeeded | masterplan rollback");

    private static JsonNode Released(string release, string id) =>
        JsonNode.Parse(File.ReadAllText(Repository.PathOf("tests", "Released", "Workflows", release, $"{id}.json")))!;

    private static async Task PublishAsync(Stage stage, JsonNode workflow)
    {
        await using var records = stage.Records;
        await records.Definitions.ImportAsync(workflow.ToJsonString(), TestContext.Current.CancellationToken);
    }
}
