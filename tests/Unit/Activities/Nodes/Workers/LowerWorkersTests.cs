using Masterplan.Runtime.Authoring;

namespace Masterplan.Activities.Tests.Nodes.Workers;

public sealed class LowerWorkersTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("workers: {count: 4} # as ordered\n", """["demo-worker-3", "demo-worker-4"]""", "workers: {count: 2} # as ordered\n")]
    [InlineData("workers: {count: 4} # as ordered\n", "[]", "workers: {count: 4} # as ordered\n")]
    [InlineData("zone: ch-dk-2\n", """["demo-worker-3"]""", "workers:\n  count: 2\nzone: ch-dk-2\n")]
    [InlineData("zone: ch-dk-2\n", """["demo-worker-1"]""", "workers:\n  skip: [1]\n  count: 2\nzone: ch-dk-2\n")]
    public async Task The_spec_keeps_all_else_and_twice_is_once(string before, string nodes, string after)
    {
        await using var host = await TestHost.StartAsync();
        await host.Registry.AcceptAsync("demo", before, Token);
        for (var time = 0; time < 2; time++)
        {
            var run = await host.RunAsync("Masterplan.LowerWorkers", ("cluster", "demo"), ("nodes", nodes));
            (await host.EndAsync(run)).SubStatus.ShouldBe(WorkflowSubStatus.Finished);
            (await host.Registry.FindAsync("demo", Token))!.SpecYaml.ShouldBe(after);
        }
    }
}
