using Masterplan.Activities.Clusters.Records;
using Masterplan.Host.Tests.Server.Exports;
using Masterplan.Host.Tests.Server.Formats;
using Masterplan.Tests.Support;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Host.Tests.Operations.KeyRings;

/// <summary>Each write has its own access to the database, and no handler cleans up. So a throw there equals a kill.</summary>
[Trait("Needs", "system")]
public sealed class InterruptedReplacementTests(DatabaseServer server) : IClassFixture<DatabaseServer>, IAsyncDisposable
{
    private static readonly string[] Names = ["clusters/demo/ssh", "clusters/demo/backups/1/infra/000000", "notifications/ops"];

    private readonly TemporaryFolder _root = new();
    private ServiceProvider? _services;
    private int _rings;

    private IDbContextFactory<ClusterDatabase> Databases => _services!.GetRequiredService<IDbContextFactory<ClusterDatabase>>();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Replacement_that_is_killed_at_each_write_loses_nothing(bool isPostgres)
    {
        await OpenAsync(isPostgres);
        var kills = 0;
        for (; ; kills++)
        {
            var (killed, other, oldRing) = await StartAsync();
            killed.InterruptAfter(kills, () => throw new KilledException());
            if (await Record.ExceptionAsync(() => ReplaceAsync(killed)) is not { } end)
                break;

            end.ShouldBeOfType<KilledException>();
            var restarted = new RingHost(Databases, killed.Keys);
            other.Write("between", "between");
            ShouldReadAll(restarted, other);

            await ReplaceAsync(restarted);
            other.Write("afterwards", "afterwards");
            ShouldReadAll(restarted, other);
            await ShouldOpenNothingAsync(oldRing);
        }

        kills.ShouldBeGreaterThan(2 + Names.Length);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Secret_that_another_host_writes_at_any_point_keeps_its_new_value(bool isPostgres)
    {
        await OpenAsync(isPostgres);
        for (var point = 0; ; point++)
        {
            var (host, other, oldRing) = await StartAsync();
            host.InterruptAfter(point, () => other.Write(Names[0], "newer"));
            await ReplaceAsync(host);
            if (!host.WasInterrupted)
                break;

            other.Read(Names[0]).ShouldBe("newer");
            await ShouldOpenNothingAsync(oldRing);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Write_that_a_whole_replacement_overtakes_gets_the_new_key(bool isPostgres)
    {
        await OpenAsync(isPostgres);
        for (var point = 0; ; point++)
        {
            var (host, slow, oldRing) = await StartAsync();
            slow.InterruptAfter(point, () => Task.Run(() => ReplaceAsync(host)).Wait());
            slow.Write("late", "late");
            if (!slow.WasInterrupted)
                break;

            ShouldReadAll(host, slow);
            await ShouldOpenNothingAsync(oldRing);
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_services is not null)
            await _services.DisposeAsync();
        _root.Dispose();
    }

    private static async Task ReplaceAsync(RingHost host)
    {
        await host.BeginAsync();
        await host.CompleteAsync();
    }

    private static void ShouldReadAll(params RingHost[] hosts)
    {
        foreach (var host in hosts)
        {
            foreach (var name in host.Secrets.List("").Union(Names))
                host.Read(name).ShouldBe(name);
        }
    }

    private async Task OpenAsync(bool isPostgres)
    {
        var data = new OpenedData(Folder("data"), Folder("unused"), isPostgres ? await server.NewDatabaseAsync() : null);
        _services = await data.ServicesAsync();
    }

    /// <summary>Two running hosts with a new ring and a few secrets, and a copy of that ring.</summary>
    private async Task<(RingHost, RingHost, string)> StartAsync()
    {
        await using var database = await Databases.CreateDbContextAsync();
        await database.Database.ExecuteSqlAsync($"DELETE FROM Secrets; DELETE FROM Documents");
        var keys = Folder($"keys-{++_rings}");
        var (first, second) = (new RingHost(Databases, keys), new RingHost(Databases, keys));
        foreach (var name in Names)
            first.Write(name, name);

        ShouldReadAll(second);
        return (first, second, first.CopyKeysTo($"{keys}-old"));
    }

    private async Task ShouldOpenNothingAsync(string keys)
    {
        var protector = OldestKey.Protector(new(keys));
        await using var database = await Databases.CreateDbContextAsync();
        foreach (var secret in await database.Secrets.ToListAsync())
            Should.Throw<System.Security.Cryptography.CryptographicException>(() => protector.Unprotect(secret.Content), secret.Name);
    }

    private string Folder(string name) => Directory.CreateDirectory(Path.Combine(_root.Path, name)).FullName;

    private sealed class KilledException : Exception;
}
