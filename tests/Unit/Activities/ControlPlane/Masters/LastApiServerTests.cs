using Masterplan.Activities.Tests.Kubernetes;
using Masterplan.Runtime.Authoring;

namespace Masterplan.Activities.Tests.ControlPlane.Masters;

public sealed class LastApiServerTests
{
    [Theory]
    [InlineData(new[] { 2 }, true)]
    [InlineData(new[] { 2, 3 }, false)]
    [InlineData(new[] { 1, 2, 3 }, true)]
    public async Task A_master_reboots_unless_its_API_server_is_the_only_ready_one(int[] unready, bool reboots)
    {
        await using var host = await StartAsync(unready);
        host.Node.HasHealthyEtcd().Answers("boot_id", "first\n").Answers("PreparingForShutdown", "b false\n").Answers("systemctl reboot", "");
        host.Node.Content.SetResult("");

        await host.EndAsync(await host.RunAsync("Masterplan.RebootNode", ("cluster", "demo"), ("node", "demo-master-1"), ("deadline", "00:00:08")));

        host.Node.Commands.Exists(command => command.ToString() == "systemctl reboot").ShouldBe(reboots);
    }

    [Theory]
    [InlineData(new[] { 2 }, true)]
    [InlineData(new[] { 2, 3 }, false)]
    public async Task A_master_is_drained_for_its_replacement_only_if_another_API_server_is_ready(int[] unready, bool isDrained)
    {
        await using var host = await StartAsync(unready);
        host.Kubernetes.Node = FakeKubernetes.NewNode("demo-master-1");

        var run = await host.EndAsync(await host.RunAsync("Masterplan.DrainNode", ("cluster", "demo"), ("node", "demo-master-1"), ("deadline", "00:00:08")));

        (run.SubStatus == WorkflowSubStatus.Finished).ShouldBe(isDrained);
        host.Kubernetes.Calls.Contains("cordon demo-master-1").ShouldBe(isDrained);
    }

    private static async Task<TestHost> StartAsync(int[] unready)
    {
        var host = await TestHost.StartAsync();
        await host.LaunchMastersAsync();
        host.Kubernetes.Unready.UnionWith(unready.Select(number => $"192.0.2.{number}"));
        return host;
    }
}
