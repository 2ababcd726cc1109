using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Hosting;
using Masterplan.Runtime.Store.Engines;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Runtime.Tests.Store;

[Trait("Store", "SQLite")]
public sealed class FlushTests
{
    private const long Off = 0;
    private const long Full = 2;

    /// <summary>A virtual host replaces the options after it has added the runtime.</summary>
    [Theory]
    [InlineData(false, Full)]
    [InlineData(true, Off)]
    public async Task Only_simulated_writes_are_not_flushed(bool isSimulated, long synchronous)
    {
        var token = TestContext.Current.CancellationToken;
        var options = new RuntimeOptions { DatabasePath = ":memory:" };
        await using var services = new ServiceCollection()
            .AddWorkflowRuntime(options)
            .AddSingleton(options with { WriteTime = isSimulated ? TimeSpan.Zero : null })
            .BuildServiceProvider();

        await using var connection = await services.GetRequiredService<StoreEngine>().ConnectAsync(token);
        await using var command = connection.CreateCommand();
        command.CommandText = "PRAGMA synchronous";

        (await command.ExecuteScalarAsync(token)).ShouldBe(synchronous);
    }
}
