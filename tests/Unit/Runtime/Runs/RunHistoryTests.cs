using Masterplan.Runtime.Runs;
using Microsoft.Extensions.DependencyInjection;
using static Masterplan.Runtime.Tests.Flow;

namespace Masterplan.Runtime.Tests.Runs;

public sealed class RunHistoryTests
{
    [Fact]
    public async Task Lines_of_a_run_are_the_same_near_the_end_of_the_journal_and_far_from_it()
    {
        await using var runtime = await TestRuntime.StartAsync();
        var (history, token) = (runtime.Services.GetRequiredService<IRunHistory>(), TestContext.Current.CancellationToken);
        var run = await runtime.RunAsync(Definition("first", Write("W", "a")));
        await runtime.RunAsync(Definition("second", Write("W", "b")));
        var near = await history.LinesAsync(run.Id, 0, 100, token);
        near.Select(line => line.InstanceId).Distinct().ShouldBe([run.Id]);

        var loop = Activity("Elsa.For", "For", ("start", Literal(1)), ("end", Literal(1100)), ("step", Literal(1)), ("body", Write("W", "c")));
        await runtime.RunAsync(Definition("long", loop));

        (await history.LinesAsync(run.Id, near[0].Position, 100, token)).ShouldBe(near.Skip(1));
    }
}
