using Masterplan.Activities.Nodes.Files;
using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Runbooks;

namespace Masterplan.Scenarios.Upgrades;

/// <summary>A cancel never leaves a master without a manifest, however long the step has waited at the interlock.</summary>
public sealed class ServiceGapTests
{
    private const string Master = "demo-master-1";
    private const string Peer = "demo-master-2";
    private const string Manifest = $"{NodePaths.Manifests}/{StaticPods.Etcd}.yaml";

    private static readonly TimeSpan LongerThanTheHold = TimeSpan.FromMinutes(4);

    [Fact]
    public Task A_peer_that_fails_before_the_step_does_not_use_up_the_hold() => ShouldKeepManifestAsync("PushManifest", "");

    [Theory]
    [Trait("Length", "long")]
    [InlineData("PushManifest")]
    [InlineData("ConfigureNode")]
    public Task A_peer_that_fails_when_the_hold_begins_does_not_use_it_up(string activity) =>
        ShouldKeepManifestAsync(activity, "are being replaced");

    private static async Task ShouldKeepManifestAsync(string activity, string failsAt)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(masters: 3, workers: 1);
        var master = await stage.MachineAsync(Master);
        var disk = master.Disk;
        disk.WriteText(Manifest, disk.ReadText(Manifest)!, "0666");
        object inputs = activity == "PushManifest" ? new { node = Master, manifest = StaticPods.Etcd } : new { node = Master };
        await Runbook.PublishAsync(stage, Runbook.Step(activity, inputs));

        using var run = stage.Start(Runbook.Run);
        var id = (await run.NextAsync(line => line.Event is "Started" or "Waiting" && line.Text.Contains(failsAt)))!["run"];
        await stage.HangAsync(Peer);
        await Task.Delay(LongerThanTheHold, stage.Clock, TestContext.Current.CancellationToken);
        disk.Exists(Manifest).ShouldBeTrue();
        using var portal = new Portal(stage);
        await portal.RebootAsync(Peer);
        (await run.NextAsync(line => line.Text.Contains("The old static pod"))).ShouldNotBeNull();

        (await stage.RunAsync("runs", "cancel", id)).ShouldSucceed();

        await run.EndAsync();
        disk.Exists(Manifest).ShouldBeTrue();
        await stage.UntilAsync(() => Task.FromResult(master.Network.Runs(StaticPods.Etcd)));
    }
}
