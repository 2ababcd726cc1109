using Masterplan.Runtime.Authoring;

namespace Masterplan.Activities.Tests.Backups;

public sealed class WaitForPreviousMasterTests
{
    [Theory]
    [InlineData("demo-master-2", true, "2380 12380", true)]
    [InlineData("demo-master-2", true, "2381 12380", true)]
    [InlineData("demo-master-2", true, "2381 12381", false)]
    [InlineData("demo-master-1", true, "2380 12380", false)]
    [InlineData("demo-master-2", false, "2380 12380", false)]
    public async Task A_restored_master_waits_for_both_members_before_it_but_not_forever(string node, bool isRestored, string ports, bool waits)
    {
        await using var host = await TestHost.StartAsync();
        await host.LaunchMastersAsync();
        host.Node.Answers("ss -Hltnp", string.Concat(ports.Split(' ').Select(port => $"LISTEN 0 4096 127.0.0.1:{port} 0.0.0.0:*\n")));
        var began = host.Clock.GetUtcNow();

        var run = await host.RunAsync("Masterplan.WaitForPreviousMaster", ("cluster", "demo"), ("node", node), ("deadline", "00:00:05"));
        host.Node.Content.SetResult(isRestored ? $"{run}\n" : "another run\n");

        (await host.EndAsync(run)).SubStatus.ShouldBe(WorkflowSubStatus.Finished);
        (host.Clock.GetUtcNow() > began).ShouldBe(waits);
    }
}
