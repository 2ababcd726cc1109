using Masterplan.Activities.Workflows.Steps;
using Masterplan.Host.Tests.Server.Api;
using Masterplan.Operations.Setup;
using Masterplan.Runtime.Store;
using Masterplan.Server.Exports;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Masterplan.Host.Tests.Server.Exports;

/// <summary>What is exported beside a host that works, and imported elsewhere: nothing more and nothing less, and never half.</summary>
[Trait("Needs", "system")]
public sealed class DataPlaceTests(BuiltCluster cluster, DatabaseServer server) : IClassFixture<BuiltCluster>, IClassFixture<DatabaseServer>, IDisposable
{
    private readonly TemporaryFolder root = new();
    private int folders;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private FileInfo Export => new(Path.Combine(root.Path, "export"));

    public void Dispose() => root.Dispose();

    [Fact]
    public async Task Everything_goes_from_a_folder_into_PostgreSQL_and_back_and_every_row_is_the_same()
    {
        IReadOnlyDictionary<string, IReadOnlyList<string>> before;
        await using (var original = await OriginalAsync())
            before = await Content.OfAsync(original);
        foreach (var table in new[] { "Secrets", "Documents", "Audit", "Clusters", "Ledger", "Nodes", "Changes", "Definitions", "Instances", "InstanceParts", "Journal", "ActivityExecutions" })
            before[table].ShouldNotBeEmpty(table);

        var (postgres, folder) = (await server.NewDatabaseAsync(), NewFolder());
        await ExportAsync();
        await ImportAsync(() => ServerAsync(postgres));
        await using (var database = await ServerAsync(postgres))
            (await Content.OfAsync(database)).ShouldBeThatOf(before);
        await using (var database = await ServerAsync(postgres))
            await new DataExport(database, TimeProvider.System).WriteAsync(Export, ExportFile.Passphrase, replaces: true, Token);
        await ImportAsync(() => FolderAsync(folder));
        await using var place = await FolderAsync(folder);
        (await Content.OfAsync(place)).ShouldBeThatOf(before);
    }

    [Fact]
    public async Task Numbers_that_the_database_gives_continue_after_those_that_were_imported()
    {
        var postgres = await server.NewDatabaseAsync();
        await ExportAsync();
        await ImportAsync(() => ServerAsync(postgres));
        await DatabaseServer.ExecuteAsync(postgres, "INSERT INTO Changes (Run, Cluster, Kind, What, At, IsMade, Data) VALUES ('a', 'b', 'c', 'd', 1, true, '{}')");
    }

    [Fact]
    public async Task Export_of_a_database_that_is_written_meanwhile_is_of_one_instant()
    {
        var postgres = await server.NewDatabaseAsync();
        await ExportAsync();
        await ImportAsync(() => ServerAsync(postgres));
        using var enough = CancellationTokenSource.CreateLinkedTokenSource(Token);
        var writing = Task.Run(async () =>
        {
            while (!enough.IsCancellationRequested)
                await DatabaseServer.ExecuteAsync(postgres, "WITH change AS (INSERT INTO Changes (Run, Cluster, Kind, What, At, IsMade, Data) VALUES ('a', 'b', 'c', 'd', 1, true, '{}')) INSERT INTO WorkItems (Id, InstanceId, Kind, CreatedAt) VALUES (gen_random_uuid(), 'a', 0, 1)");
        }, Token);
        var counts = new List<int>();
        for (var export = 0; export < 6; export++)
        {
            await using var database = await ServerAsync(postgres);
            var content = await Content.OfAsync(database);
            // The two tables are of different contexts, and are read at different times.
            var changes = content["Changes"].Count(row => row.Contains("CLUSTER=b,", StringComparison.Ordinal));
            content["workitems"].Count(row => row.Contains("INSTANCEID=a,", StringComparison.Ordinal)).ShouldBe(changes);
            counts.Add(changes);
        }

        await enough.CancelAsync();
        await writing;
        counts[^1].ShouldBeGreaterThan(counts[0]);
    }

    [Fact]
    public async Task Place_that_is_not_empty_is_refused_with_what_it_holds_and_stays_as_it_is()
    {
        await ExportAsync();
        foreach (var open in await PlacesAsync())
        {
            await ImportAsync(open);
            IReadOnlyDictionary<string, IReadOnlyList<string>> before;
            await using (var snapshot = await open())
                before = await Content.OfAsync(snapshot);
            await using (var place = await open())
            {
                var refusal = await Should.ThrowAsync<DataFolderException>(new DataImport(place).ReadAsync(Export, () => ExportFile.Passphrase, Token));
                refusal.Message.ShouldMatch("is not empty: it holds .*1 rows in [Cc]lusters.*Nothing was changed");
                (await Should.ThrowAsync<DataFolderException>(place.FillAsync(place.Schema, AsyncEnumerable.Empty<Runtime.Hosting.Copies.TableRows>(), Token))).Message.ShouldContain("is not empty");
            }

            await using var after = await open();
            (await Content.OfAsync(after)).ShouldBeThatOf(before);
        }
    }

    [Fact]
    public async Task Import_that_fails_on_its_way_leaves_nothing_and_the_next_one_succeeds()
    {
        var random = new Random(7);
        await ExportAsync();
        foreach (var open in await PlacesAsync())
        {
            for (var table = 0; table < 14; table++)
            {
                await using var original = await OriginalAsync();
                var (cut, row) = (table, random.Next(2));
                await using (var place = await open())
                    await Should.ThrowAsync<IOException>(place.FillAsync(place.Schema, (await original.SnapshotAsync(Token)).Tables.Select((rows, index) => index >= cut ? rows.Cut(row) : rows), Token));
                await using var left = await open();
                (await left.HeldAsync(Token)).ShouldBeEmpty();
            }

            await ImportAsync(open);
        }
    }

    [Fact]
    public async Task Database_of_a_newer_program_is_not_exported()
    {
        var folder = NewFolder();
        await using (await FolderAsync(folder))
        {
        }

        await using (var connection = new Microsoft.Data.Sqlite.SqliteConnection($"Data Source={folder.Database};Pooling=false"))
        {
            await connection.OpenAsync(Token);
            await using var command = connection.CreateCommand();
            command.CommandText = "PRAGMA user_version=99";
            await command.ExecuteNonQueryAsync(Token);
        }

        (await Should.ThrowAsync<StoreException>(FolderAsync(folder))).Fault.ShouldBe(StoreFault.Newer);
    }

    [Fact]
    public async Task Empty_folder_has_nothing_to_export()
    {
        await using var place = await FolderAsync(NewFolder());
        (await Should.ThrowAsync<DataFolderException>(place.SnapshotAsync(Token))).Message.ShouldContain("holds nothing");
    }

    [Fact]
    public async Task File_that_exists_is_replaced_only_if_that_is_asked_for_and_belongs_to_its_owner_alone()
    {
        await File.WriteAllTextAsync(Export.FullName, "mine", Token);
        await Should.ThrowAsync<ConfigurationException>(ExportAsync());
        (await File.ReadAllTextAsync(Export.FullName, Token)).ShouldBe("mine");
        await using var original = await OriginalAsync();
        await new DataExport(original, new FakeTimeProvider()).WriteAsync(Export, ExportFile.Passphrase, replaces: true, Token);
        File.GetUnixFileMode(Export.FullName).ShouldBe(UnixFileMode.UserRead | UnixFileMode.UserWrite);
        Directory.GetFiles(root.Path, "*.part").ShouldBeEmpty();
    }

    private static async Task<DataPlace> FolderAsync(DataFolder folder) => await DataPlace.OpenAsync(folder, StoreSettings.Embedded, Token);

    private async Task<IReadOnlyList<Func<Task<DataPlace>>>> PlacesAsync()
    {
        var (postgres, folder) = (await server.NewDatabaseAsync(), NewFolder());
        return [() => ServerAsync(postgres), () => FolderAsync(folder)];
    }

    private async Task ExportAsync()
    {
        await using var original = await OriginalAsync();
        var quick = new DataExport(original, TimeProvider.System) { Rounds = 1 };
        await quick.WriteAsync(Export, ExportFile.Passphrase, replaces: false, Token);
    }

    private async Task ImportAsync(Func<Task<DataPlace>> open)
    {
        await using var place = await open();
        await new DataImport(place).ReadAsync(Export, () => ExportFile.Passphrase, Token);
    }

    /// <summary>The folder on which a host is at work.</summary>
    private Task<DataPlace> OriginalAsync() => FolderAsync(cluster.Server.Services.GetRequiredService<DataFolder>());

    private Task<DataPlace> ServerAsync(string connection) => DataPlace.OpenAsync(new DataFolder(Path.Combine(root.Path, "shared")), new StoreSettings(connection, null), Token);

    private DataFolder NewFolder() => new(Path.Combine(root.Path, $"data{++folders}"));
}
