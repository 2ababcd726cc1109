using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios.NodeSettings;

public sealed class HaproxyChangeTests
{
    private const string Worker = "demo-worker-1";
    private const string NoAddOns =
        "addOns: { coreDns: false, metricsServer: false, ingress: none, volumes: false, networkPolicies: false }";

    [Theory]
    [InlineData("/etc/haproxy/haproxy.cfg")]
    [InlineData("/var/lib/masterplan/restarts-due/haproxy")]
    public async Task A_changed_file_or_an_interrupted_reload_leads_to_one_reload(string path)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await using var node = await stage.DoorAsync(Worker);
        var before = await ListenersAsync(node);
        await RunAsync(node, "cp", "/etc/hostname", path);

        var plan = await stage.ShouldRunAsPlannedAsync();

        plan.Steps().ShouldContain($"restart: {Worker}: haproxy reloaded");
        (await ListenersAsync(node)).ShouldBe(before);
        await stage.ShouldHaveNothingToDoAsync();
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Newer_settings_reach_one_worker_after_the_other_through_a_relay()
    {
        await using var stage = new Stage();
        var older = stage.Spec(1, 3, $"{NoAddOns}\nsettingsVersion: 6");
        (await stage.RunAsync("bootstrap", "demo", "--spec", older)).ShouldSucceed();

        var newer = stage.Spec(1, 3, $"{NoAddOns}\nsettingsVersion: 7");
        var run = (await stage.RunAsync("bootstrap", "demo", "--spec", newer)).ShouldSucceed();

        var ofRelays = (await stage.ChangesAsync(run.Run)).Where(change => change.Contains("haproxy-relay"));
        var removals = ofRelays.Select(change => change.EndsWith("removed", StringComparison.Ordinal));
        removals.ShouldBe([false, true, false, true, false, true]);
        await stage.ShouldHaveNothingToDoAsync();
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task An_image_that_does_not_start_leaves_the_old_haproxy_serving()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await using var node = await stage.DoorAsync(Worker);
        var before = await ListenersAsync(node);
        var missing = stage.Spec(more: $"{NoAddOns}\nimages: {{ haproxy: private.example.org/haproxy:3.2 }}");

        var stopped = await stage.RunAsync("bootstrap", "demo", "--spec", missing);

        stopped.ShouldExitWith(3).Output.ShouldContain("pull access denied");
        (await ListenersAsync(node)).ShouldBe(before);
        (await stage.RunAsync("runs", "cancel", stopped.Run)).ShouldSucceed();
        var usual = stage.Spec(more: $"{NoAddOns}\nimages: {{ haproxy: {Activities.Nodes.Files.Images.Haproxy} }}");
        var plan = await stage.ShouldRunAsPlannedAsync("--spec", usual);
        plan.Steps().ShouldContain($"file: {Worker}: /etc/kubernetes/manifests/haproxy-relay.yaml removed");
        (await ListenersAsync(node)).ShouldBe(before);
    }

    private static async Task<List<string>> ListenersAsync(INode node)
    {
        var sockets = await RunAsync(node, "ss", "-Hltnp");
        var ofHaproxy = sockets.Split('\n').Where(line => line.Contains("haproxy")).ToList();
        ofHaproxy.ShouldNotBeEmpty();
        return ofHaproxy;
    }

    private static Task<string> RunAsync(INode node, params string[] argv) =>
        node.MustRunAsync(TestContext.Current.CancellationToken, argv);
}
