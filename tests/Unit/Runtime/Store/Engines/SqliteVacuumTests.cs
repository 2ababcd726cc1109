using Masterplan.Runtime.Runs;
using Masterplan.Runtime.Store;
using Masterplan.Runtime.Store.Engines;
using Microsoft.Extensions.DependencyInjection;
using static Masterplan.Runtime.Tests.Flow;

namespace Masterplan.Runtime.Tests.Store.Engines;

[Trait("Store", "SQLite")]
public sealed class SqliteVacuumTests
{
    private const long MiB = 1 << 20;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(100, 25, 1000, true)]
    [InlineData(100, 24, 1000, false)]
    [InlineData(5, 4, 1000, true)]
    [InlineData(4, 3, 1000, false)]
    [InlineData(100, 90, 21, true)]
    [InlineData(100, 90, 20, false)]
    public void Vacuum_must_be_worth_its_time_and_fit_on_the_disk(long size, long unused, long free, bool isDue) =>
        SqliteVacuum.IsDue(size * MiB, unused * MiB, free * MiB).ShouldBe(isDue);

    [Fact]
    public async Task Deleted_run_frees_its_space_and_other_journals_keep_their_positions()
    {
        await using var runtime = await TestRuntime.StartAsync();
        var large = await FillAsync(runtime);
        var kept = await runtime.RunAsync(Definition("small", Write("W", "kept")));
        var history = runtime.Services.GetRequiredService<IRunHistory>();
        var journal = await history.LinesAsync(kept.Id, afterPosition: 0, take: 100, Token);

        await runtime.Instances.DeleteAsync([large], Token);

        SizeOf(runtime).ShouldBeLessThan(MiB);
        (await history.LinesAsync(kept.Id, afterPosition: 0, take: 100, Token)).ShouldBe(journal);
        (await runtime.RunAsync(Definition("later", Write("W", "later")))).FinishedAt.ShouldNotBeNull();
    }

    [Fact]
    public async Task Start_frees_the_space_that_an_earlier_release_has_left()
    {
        var folder = Directory.CreateTempSubdirectory("store-").FullName;
        await using (var earlier = await TestRuntime.StartAsync(folder: folder))
        {
            await FillAsync(earlier);
            await earlier.Services.GetRequiredService<RuntimeStore>().WriteAsync(
                session => session.Execute("DELETE FROM InstanceParts") + session.Execute("DELETE FROM ActivityExecutions"));
            SizeOf(earlier).ShouldBeGreaterThan(5 * MiB);
        }

        await using (var runtime = await TestRuntime.StartAsync(folder: folder))
            SizeOf(runtime).ShouldBeLessThan(MiB);
        Directory.Delete(folder, recursive: true);
    }

    private static long SizeOf(TestRuntime runtime) => new DirectoryInfo(runtime.Folder).GetFiles("runs.db*").Sum(file => file.Length);

    private static async Task<string> FillAsync(TestRuntime runtime)
    {
        var run = await runtime.RunAsync(Definition("large", Set("S", "x", "'x'.repeat(3000000)"), variables: ["x:String"]));
        SizeOf(runtime).ShouldBeGreaterThan(5 * MiB);
        return run.Id;
    }
}
