namespace Masterplan.Activities.Tests.Nodes.Reboots;

public sealed class RebootNodeTests
{
    [Theory]
    [InlineData("b false", true)]
    [InlineData("b true", false)]
    public async Task A_node_that_is_shutting_down_is_not_asked_again(string shuttingDown, bool isAsked)
    {
        await using var host = await TestHost.StartAsync();
        await host.LaunchMastersAsync();
        host.Node.HasHealthyEtcd().Answers("boot_id", "first\n").Answers("PreparingForShutdown", $"{shuttingDown}\n").Answers("systemctl reboot", "");
        host.Node.Content.SetResult("");

        await host.EndAsync(await host.RunAsync("Masterplan.RebootNode", ("cluster", "demo"), ("node", "demo-master-1"), ("deadline", "00:00:08")));

        host.Node.Commands.Exists(command => command.ToString() == "systemctl reboot").ShouldBe(isAsked);
    }
}
