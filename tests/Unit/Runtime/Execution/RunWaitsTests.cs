using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Runs;
using Masterplan.Runtime.Store;
using Microsoft.Extensions.DependencyInjection;
using static Masterplan.Runtime.Tests.Flow;

namespace Masterplan.Runtime.Tests.Execution;

public sealed class RunWaitsTests
{
    [Fact]
    public async Task A_run_that_cannot_be_read_holds_up_no_caller()
    {
        await using var runtime = await TestRuntime.StartAsync();
        var damaged = await runtime.StartRunAsync(Definition("damaged", Event("E", "Never")));
        await runtime.UntilSuspendedAsync(damaged);
        var ended = await runtime.RunAsync(Definition("ended", Write("W", "done")));
        await runtime.Services.GetRequiredService<RuntimeStore>().WriteAsync(session =>
            session.Execute("INSERT INTO InstanceParts (InstanceId, Key, Json) VALUES (@p0, @p1, '[1]')", damaged, PartKeys.FirstAnswer));
        var (results, token) = (runtime.Services.GetRequiredService<IRunResults>(), TestContext.Current.CancellationToken);

        var waits = Task.WhenAll(results.WaitAsync(damaged, new(), token), results.WaitAsync(ended.Id, answer: null, token));

        await waits.WaitAsync(TestRuntime.Guard, token);
    }
}
