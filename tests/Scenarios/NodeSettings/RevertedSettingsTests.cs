using Masterplan.Rehearsal.Nodes.Traffic;
using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios.NodeSettings;

/// <summary>A revert restarts the kubelet and kube-proxy in the step that has restarted both before, and as carefully.</summary>
public sealed class RevertedSettingsTests
{
    private const string Proxy = "kubeProxy: {flags: {masquerade-all: true}}";

    private const string FailsOnMaster = $$"""
        masters: {count: 1, kubelet: {maxPods: 50} }
        workers: {count: 1}
        kubernetes: { {{Proxy}}, apiServer: {flags: {enable-admission-plugins: NoSuchPlugin} } }
        """;

    private const string ChangesWorker = $$"""
        masters: {count: 1}
        workers: {count: 1, kubelet: {maxPods: 50} }
        kubernetes: { {{Proxy}} }
        """;

    private static readonly TimeSpan FirstReports = TimeSpan.FromSeconds(5);

    [Fact]
    public Task A_master_whose_API_server_fails_keeps_working_rules() => ShouldRevertWithCareAsync("demo-master-1", FailsOnMaster);

    [Fact]
    [Trait("Length", "long")]
    public Task A_worker_that_fails_the_gate_keeps_working_rules() => ShouldRevertWithCareAsync("demo-worker-1", ChangesWorker);

    /// <summary>The revert restarts the kubelet while its API server is down. Such a kubelet stops no pod.</summary>
    [Theory]
    [Trait("Length", "long")]
    [InlineData(1, "")]
    [InlineData(1, $"{Proxy},")]
    [InlineData(3, "")]
    [InlineData(3, $"{Proxy}, scheduler: {{flags: {{v: 2}} }},")]
    public async Task A_master_recovers_although_its_kubelet_has_reached_no_API_server(int masters, string components)
    {
        await using var stage = new Stage();
        var sizes = $$"""
            workers: {count: 1}
            masters: {count: {{masters}}
            """;
        (await stage.RunAsync("bootstrap", "demo", "--spec", stage.Write($"{sizes} }}"))).ShouldSucceed();
        var bad = $$"""
            {{sizes}}, kubelet: {maxPods: 50} }
            kubernetes: { {{components}} apiServer: {flags: {enable-admission-plugins: NoSuchPlugin} } }
            """;

        var run = await stage.RunAsync("bootstrap", "demo", "--spec", stage.Write(bad), "--yes");

        run.ShouldExitWith(3).Incidents.ShouldHaveSingleItem().ShouldContain("has its old settings back");
        (await stage.MachineAsync("demo-master-1")).Containers.Pods.Select(pod => pod.Name).ShouldBeUnique();
    }

    private static async Task ShouldRevertWithCareAsync(string node, string spec)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var network = (await stage.MachineAsync(node)).Network;
        using var run = stage.Start("bootstrap", "demo", "--spec", stage.Write(spec), "--yes");
        (await run.NextAsync(line => line.Text.Contains($"'{node}' tries its new settings"))).ShouldNotBeNull();
        network.Set(NetworkFault.DroppedVxlan, isOn: spec == ChangesWorker);
        (await run.NextAsync(line => line.Text.Contains("gets its old settings back"))).ShouldNotBeNull();
        network.Set(NetworkFault.DroppedVxlan, isOn: false);
        network.Set(NetworkFault.FlappingEndpoint);

        // kube-proxy is away for less time than the stage waits between two looks.
        for (var looks = 0; looks < 1000 && network.FollowsEndpoints; looks++)
            await Task.Delay(TimeSpan.FromMilliseconds(100), stage.Clock, TestContext.Current.CancellationToken);
        network.FollowsEndpoints.ShouldBeFalse();
        var ageOfKubelet = stage.Clock.GetUtcNow() - network.KubeletStartedAt!.Value;

        (await run.EndAsync()).ShouldExitWith(3).Incidents.ShouldContain(text => text.Contains("has its old settings back"));
        network.ShouldSatisfyAllConditions(
            () => ageOfKubelet.ShouldBeGreaterThan(FirstReports),
            () => network.Has(NetworkFault.EmptyChain).ShouldBeFalse());
    }
}
