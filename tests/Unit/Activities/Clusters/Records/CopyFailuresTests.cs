using Masterplan.Activities.Clusters.Records;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Activities.Tests.Clusters.Records;

public sealed class CopyFailuresTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_failure_keeps_its_first_time_and_ends_with_its_cluster()
    {
        await using var host = await TestHost.StartAsync();
        await host.Registry.AcceptAsync("demo", "", Token);
        var failures = host.Services.GetRequiredService<CopyFailures>();
        await failures.RecordAsync("demo", "first", Token);
        var first = (await failures.FindAsync("demo", Token)).ShouldNotBeNull();
        host.Clock.AdjustTime(first.Since.AddHours(1));
        await failures.RecordAsync("demo", "second", Token);
        (await failures.FindAsync("demo", Token)).ShouldBe(first with { Message = "second" });

        await host.Registry.ForgetAsync("demo", Token);
        await failures.RecordAsync("demo", "late", Token);
        (await failures.FindAsync("demo", Token)).ShouldBeNull();
    }
}
