using Masterplan.Simulator.Aiming;

namespace Masterplan.Scenarios.Simulation;

[Trait("Length", "long")]
public sealed class EncryptionEventsTests
{
    private const string On = "network: {encryption: wireguard}";

    [Theory]
    [InlineData(1, "network: {encryption: none}", "encryption; encryption", "to wireguard | bootstrap has succeeded | to none | bootstrap has succeeded")]
    [InlineData(3, On, "backup; worker-dies; master-dies; rotation", "repair has succeeded | replace has succeeded | rotation has succeeded")]
    [InlineData(3, On, "backup; masters-lost; maintenance; spec-machines", "recovery has succeeded | maintenance has succeeded")]
    [InlineData(1, On, "tunnel-lost; apply#1; encryption", "loses its WireGuard device | bootstrap has succeeded | to none")]
    [InlineData(1, On, "backup; master-moves; restore", "recovery has succeeded | restore has succeeded")]
    [InlineData(1, On, "spec-flag portal-delete@0", "in the portal | bootstrap has succeeded")]
    [InlineData(1, $"{On}\nrepair: {{enabled: false}}", "portal-delete", "in the portal | bootstrap has succeeded")]
    public Task WireGuard_keeps_its_promise(int masters, string spec, string episodes, string situation) =>
        Script.Of(masters, episodes, spec).ShouldReachAsync(situation);

    [Theory]
    [InlineData("worker-replace older-copy@16")]
    [InlineData("worker-add older-copy@7")]
    public Task Older_records_cut_off_no_machine_that_has_joined_since(string episode) => Script
        .Of(masters: 1, $"backup; {episode}", $"{On}\nbackup: {{bucket: backups}}")
        .ShouldReachAsync("restored from a copy | bootstrap has succeeded");

    [Fact]
    public async Task The_sweep_meets_each_round()
    {
        var sweep = new Sweep(pair => pair is { Change.Name: "worker-hangs", Moment.IsAfter: false, Crashes: true });
        var exercise = Exercises.All.Single(one => one.Name == "a switch of WireGuard");

        var outcome = await Simulating.PlayAsync(exercise, sweep.Hazard, Simulating.Setup());

        outcome.Violation.ShouldBeNull(outcome.Told());
        sweep.Played.Select(pair => pair.Moment.Change)
            .ShouldBe(["update accepts the tunnel", "update sends through the tunnel", "update drops plain text"], ignoreOrder: true);
    }
}
