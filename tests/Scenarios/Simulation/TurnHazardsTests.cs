using System.Text.Json.Nodes;
using Masterplan.Simulator.Aiming;

namespace Masterplan.Scenarios.Simulation;

/// <summary>The promises hold in the middle of a node's turn.</summary>
[Trait("Length", "long")]
public sealed class TurnHazardsTests
{
    [Theory]
    [InlineData(0, "socat takes port 2380")]
    [InlineData(1, "socat takes port 12380")]
    public Task An_upgrade_waits_for_a_busy_port_whose_holder_the_status_names(int hazard, string situation) =>
        ShouldHoldAsync("an upgrade", EtcdHazards.BusyPort[hazard], situation);

    [Theory]
    [InlineData("an upgrade")]
    [InlineData("a renewal")]
    [InlineData("a leak")]
    public Task A_new_kube_proxy_keeps_no_empty_chain(string exercise) =>
        ShouldHoldAsync(exercise, HostHazards.FlappingEndpoints, "An endpoint leaves");

    [Theory]
    [InlineData("a rotation")]
    [InlineData("a leak")]
    public Task Kube_proxy_outlasts_the_start_of_its_kubelet(string exercise) =>
        ShouldHoldAsync(exercise, Hazard.None, "cluster-rotation has succeeded");

    [Fact]
    public Task Kube_proxy_outlasts_the_start_of_its_kubelet_in_a_revert() =>
        ShouldHoldAsync("reverted restarts", Hazard.None, "has its old settings back");

    [Fact]
    public Task A_cancel_after_a_long_wait_at_the_interlock_leaves_every_manifest() =>
        ShouldHoldAsync("an upgrade that restarts etcd", EtcdHazards.CancelAfterLongWait, "A person reboots");

    [Fact]
    public Task A_master_in_state_error_keeps_its_disk_while_a_peer_is_away() =>
        ShouldHoldAsync("a master in state error", EtcdHazards.BeforeDeletion, "A person reboots");

    [Theory]
    [InlineData("a blocked reboot", "node-reboot", "Turn.Drain")]
    [InlineData("a replaced worker", "node-remove", "Turn.LastDrain")]
    public Task A_node_is_drained_as_planned_on_a_branch_without_the_drain(string exercise, string workflow, string drain) =>
        ShouldHoldAsync(exercise, Hazard.None, "has succeeded", Simulating.Shipped(workflow).Without(drain));

    [Fact]
    public Task A_branch_without_the_reboot_lock_waits_for_it() =>
        ShouldHoldAsync("a blocked reboot", HostHazards.HeldRebootLock, "releases the reboot lock", Simulating.Shipped("node-reboot").Without("Turn.RebootLock"));

    [Fact]
    public Task A_bootstrap_waits_for_groups_that_are_listed_late() => ShouldHoldAsync("a bootstrap", HostHazards.Slowness, "slowly");

    private static async Task ShouldHoldAsync(string name, Hazard hazard, string situation, params JsonNode[] edits)
    {
        var exercise = Exercises.All.Single(one => one.Name == name);

        var outcome = await Simulating.PlayAsync(exercise, hazard, Simulating.Setup(edits));

        outcome.Violation.ShouldBeNull(outcome.Told());
        outcome.Told().ShouldContain(situation, customMessage: outcome.Told());
    }
}
