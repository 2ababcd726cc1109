using Masterplan.Activities.Backups;
using Masterplan.Activities.Certificates.KeyRings;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Host.Tests.Server.Formats;
using Masterplan.Operations.Access;
using Masterplan.Operations.Setup;
using Masterplan.Releases;
using Masterplan.Server.Exports;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Host.Tests.Operations.Access;

/// <summary>The log has two lines from before its key, and two with it.</summary>
public sealed class AuditSealTests : IAsyncLifetime
{
    private readonly TemporaryFolder _root = new();
    private OpenedData _data = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _data = new(Directory.CreateDirectory(Path.Combine(_root.Path, "data")).FullName, Path.Combine(_root.Path, "keys"));
        await AddAsync(_data, "one", "two");
        await using (var services = await _data.ServicesAsync())
            services.GetRequiredService<ISecretStore>().Write("clusters/demo/ssh", "key"u8);
        await AddAsync(_data, "three", "four");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Key_covers_older_lines_and_survives_a_new_ring_and_an_export()
    {
        await using (var services = await _data.ServicesAsync())
        {
            await services.GetRequiredService<KeyRingReplacement>().BeginAsync(Token);
            await services.GetRequiredService<KeyRingReplacement>().CompleteAsync(hasOtherHosts: false, Token);
        }

        var export = await ExportAsync();
        _data = new(Path.Combine(_root.Path, "imported"), Path.Combine(_root.Path, "other keys"));
        await _data.ImportAsync(export);
        await AddAsync(_data, "five");

        var check = await CheckAsync();
        (check.Lines, check.Fault, check.KeySince, check.LinesWithoutKey).ShouldBe((5, null, 3, 0));
    }

    [Fact]
    public async Task Lines_without_the_key_ring_are_counted()
    {
        var withoutRing = _data with { Keys = Path.Combine(_root.Path, "mistyped") };
        await AddAsync(withoutRing, "five", "six");
        (await CheckAsync()).LinesWithoutKey.ShouldBe(2);

        await AddAsync(_data, "seven");

        var check = await CheckAsync();
        (check.Lines, check.Fault, check.KeySince, check.LinesWithoutKey).ShouldBe((7, null, 3, 2));
        Directory.Exists(withoutRing.Keys).ShouldBeFalse();
    }

    [Theory]
    [InlineData("UPDATE Audit SET Json = replace(Json, 'one', 'none')", true)]
    [InlineData("UPDATE Audit SET Json = replace(Json, 'four', 'none')", false)]
    [InlineData("DELETE FROM Audit WHERE Id = 4", true)]
    [InlineData("DELETE FROM Audit", false)]
    public async Task Chain_that_was_computed_again_is_found_also_after_further_lines(string change, bool keepsSeal)
    {
        await RewriteAsync(change, keepsSeal);
        (await CheckAsync()).Fault.ShouldNotBeNull().ShouldContain("rewritten without its key");

        await AddAsync(_data, "five", "six");

        (await CheckAsync()).Fault.ShouldNotBeNull().ShouldContain("rewritten without its key");
    }

    [Fact]
    public async Task Head_from_a_bucket_finds_a_rewrite_that_has_replaced_the_key()
    {
        var head = new AuditHead(4, (await _data.QueryAsync("SELECT Hash FROM Audit WHERE Id = 4"))[0]);
        var copied = new CopiedHead(head, DateTimeOffset.MaxValue, "backup 1");
        (await CheckAsync(copied)).LinesInBucket.ShouldBe(4);

        await RewriteAsync("UPDATE Audit SET Json = replace(Json, 'two', 'none'); DELETE FROM Secrets WHERE Name = 'audit/key'", false);
        await AddAsync(_data, "five");

        (await CheckAsync()).KeySince.ShouldBe(5);
        (await CheckAsync(copied)).Fault.ShouldBe("Lines up to line 4 were changed or lost: they differ from the head in backup 1.");
        (await CheckAsync(copied with { TakenAt = DateTimeOffset.UnixEpoch })).Notes.ShouldHaveSingleItem().ShouldContain("earlier log");
    }

    public ValueTask DisposeAsync()
    {
        _root.Dispose();
        return ValueTask.CompletedTask;
    }

    private static async Task AddAsync(OpenedData data, params string[] actions)
    {
        await using var services = await data.ServicesAsync();
        var log = services.GetRequiredService<AuditLog>();
        foreach (var action in actions)
            await log.AddAsync(log.Command(action) with { Who = "ada" });
    }

    private async Task<string> ExportAsync()
    {
        var file = new FileInfo(Path.Combine(_root.Path, "export"));
        Settings.Use(new Dictionary<string, string?> { ["MASTERPLAN_KEYS"] = _data.Keys });
        await using var place = await DataPlace.OpenAsync(new(_data.Data), StoreSettings.Embedded, Token);
        await new DataExport(place, TimeProvider.System).WriteAsync(file, DataSet.Passphrase, replaces: false, Token);
        return file.FullName;
    }

    private async Task<AuditCheck> CheckAsync(params CopiedHead[] heads)
    {
        await using var services = await _data.ServicesAsync();
        return await services.GetRequiredService<AuditLog>().CheckAsync(heads, Token);
    }

    /// <summary>Changes the log, and gives it fitting hashes.</summary>
    private async Task RewriteAsync(string change, bool keepsSeal)
    {
        await _data.QueryAsync(change);
        await using var services = await _data.ServicesAsync();
        await using var database = await services.GetRequiredService<IDbContextFactory<ClusterDatabase>>().CreateDbContextAsync(Token);
        var hash = "";
        foreach (var row in await database.Audit.AsNoTracking().OrderBy(row => row.Id).ToListAsync(Token))
        {
            hash = AuditLog.HashOf(hash, row.Intent, row.Json);
            await database.Database.ExecuteSqlAsync($"UPDATE Audit SET Hash = {hash} WHERE Id = {row.Id}", Token);
        }

        var stored = AuditEnd.Parse((await _data.QueryAsync("SELECT Json FROM Documents WHERE Name = 'audit'"))[0]);
        var end = new AuditEnd(hash, keepsSeal ? stored.Seal : null).ToString();
        await database.Database.ExecuteSqlAsync($"UPDATE Documents SET Json = {end} WHERE Name = 'audit'", Token);
    }
}
