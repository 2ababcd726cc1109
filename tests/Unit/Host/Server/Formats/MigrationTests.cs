using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Host.Tests.Server.Exports;
using Masterplan.Operations.Setup;
using Masterplan.Releases;
using Masterplan.Runtime.Store;
using Masterplan.Server.Composition;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;

namespace Masterplan.Host.Tests.Server.Formats;

[Trait("Needs", "system")]
public sealed class MigrationTests(DatabaseServer server) : IClassFixture<DatabaseServer>, IDisposable
{
    // Defaults are left out, because a column that is added to existing rows needs one, and the model does not.
    private const string SqliteShape = """
        SELECT m.name, c.name, c.type, c."notnull", c.pk FROM sqlite_master m, pragma_table_info(m.name) c WHERE m.type = 'table'
        UNION ALL SELECT tbl_name, name, sql, 0, 0 FROM sqlite_master WHERE type = 'index' AND sql IS NOT NULL ORDER BY 1, 2
        """;

    private const string PostgresShape = """
        SELECT concat_ws(' ', table_name, column_name, data_type, is_nullable, collation_name, is_identity)
        FROM information_schema.columns WHERE table_schema = 'public'
        UNION ALL SELECT indexdef FROM pg_indexes WHERE schemaname = 'public'
        UNION ALL SELECT sequence_name FROM information_schema.sequences WHERE sequence_schema = 'public' ORDER BY 1
        """;

    private readonly TemporaryFolder _root = new();

    public static MatrixTheoryData<string, bool> Origins => new(DataSet.Names.Append("new"), [false, true]);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _root.Dispose();

    /// <summary>If this fails, add a script with the next number for both databases. Never change one that was released.</summary>
    [Theory]
    [MemberData(nameof(Origins))]
    public async Task Migrations_lead_to_the_tables_of_the_model(string origin, bool isPostgres)
    {
        var migrated = origin == "new" ? await EmptyAsync("new", isPostgres) : await ReleasedAsync(origin, isPostgres);
        await migrated.OpenAsync();

        var modelled = await EmptyAsync("model", isPostgres);
        await CreateFromModelAsync(modelled);

        var shape = isPostgres ? PostgresShape : SqliteShape;
        (await migrated.QueryAsync(shape)).ShouldBe(await modelled.QueryAsync(shape));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Documents_about_drains_become_claims(bool isPostgres)
    {
        var data = await ReleasedAsync(DataSet.Format3, isPostgres);
        await data.QueryAsync("""
            INSERT INTO Documents (Name, Json) VALUES ('clusters/demo/drains/replicas/shop/web', '1'), ('clusters/demo/drains/nodes', '2'),
                ('clusters/drains/drains/spares/drains-worker-spare1', '3'), ('clusters/demo/due/drains/Etcd', '4')
            """);

        await data.OpenAsync();

        const string Claims = "SELECT Cluster || '|' || Kind || '|' || Subject || '|' || Json FROM Claims";
        (await data.QueryAsync($"{Claims} WHERE Kind NOT IN ('lock', 'work') ORDER BY Json"))
            .ShouldBe(["demo|replicas|shop/web|1", "demo|nodes||2", "drains|spares|drains-worker-spare1|3"]);
        (await data.QueryAsync("SELECT Json FROM Documents WHERE Name LIKE '%drains%'")).ShouldBe(["4"]);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_lock_and_the_nodes_of_a_run_become_claims(bool isPostgres)
    {
        var data = await ReleasedAsync(DataSet.Format3, isPostgres);
        var end = new DateTimeOffset(2099, 1, 1, 0, 0, 0, TimeSpan.Zero);
        var stamp = ClusterDatabase.Stamps.ConvertToProviderTyped(end);
        var child = (await data.QueryAsync("SELECT Id FROM Instances WHERE Name = 'demo-master-1'"))[0];
        await data.QueryAsync($"""
            DELETE FROM DisruptionLocks;
            INSERT INTO DisruptionLocks VALUES ('demo', 'run/node', 'a "test"', 7, {stamp});
            UPDATE Instances SET FinishedAt = CASE WHEN Id = '{child}' THEN NULL ELSE CreatedAt END
            """);

        await using var services = await data.ServicesAsync();

        var databases = services.GetRequiredService<IDbContextFactory<ClusterDatabase>>();
        var locks = new DisruptionLock(databases, TimeProvider.System);
        (await locks.TakeAsync("demo", "other", "", Token)).ShouldBe(new("run/node", "a \"test\"", 7, end));
        (await locks.IsHeldByAsync("run", Token)).ShouldBeTrue();
        (await NodeReservation.ListAsync(new(databases), "demo", Token)).ShouldBe([new(child, "demo-master-1")]);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task No_row_of_the_first_release_keeps_its_old_shape(bool isPostgres)
    {
        var data = await ReleasedAsync(DataSet.Format1, isPostgres);

        await data.OpenAsync();

        (await data.QueryAsync("SELECT DISTINCT substr(Data, 1, 7) FROM Changes")).ShouldBe(["{\"verb\""]);
        (await data.QueryAsync("SELECT Resolved FROM Clusters")).ShouldBe(["""{"syntax":2}"""]);
        (await data.QueryAsync("SELECT Id FROM Incidents WHERE Cause IS NULL")).ShouldBeEmpty();
        (await data.QueryAsync("SELECT Name FROM Documents")).ShouldContain("shipped/worker-add");
    }

    [Fact]
    public async Task File_is_copied_before_its_migration_and_only_its_owner_can_read_the_copy()
    {
        var data = await ReleasedAsync(DataSet.Format1, isPostgres: false);
        const string Content = "SELECT user_version, Name, SpecYaml, (SELECT count(*) FROM Journal) FROM pragma_user_version, Clusters";
        var before = await data.QueryAsync(Content);

        await data.OpenAsync();

        var copy = Directory.GetFiles(data.Data, "masterplan.db.schema*").ShouldHaveSingleItem();
        Path.GetFileName(copy).ShouldBe("masterplan.db.schema-1");
        File.GetUnixFileMode(copy).ShouldBe(UnixFileMode.UserRead | UnixFileMode.UserWrite);
        (await OpenedData.QueryFileAsync(copy, Content)).ShouldBe(before);
        (await data.QueryAsync(Content)).ShouldNotBe(before);
    }

    [Fact]
    public async Task File_that_cannot_be_copied_is_not_migrated()
    {
        var data = await ReleasedAsync(DataSet.Format1, isPostgres: false);
        Directory.CreateDirectory(Path.Combine(data.Data, "masterplan.db.schema-1"));

        await Should.ThrowAsync<StoreException>(data.OpenAsync);

        (await data.QueryAsync("PRAGMA user_version")).ShouldBe(["1"]);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Script_that_fails_takes_back_those_before_it(bool isPostgres)
    {
        var data = await EmptyAsync("new", isPostgres);
        await data.QueryAsync("CREATE TABLE workitems (id text)");
        var shape = isPostgres ? PostgresShape : SqliteShape;
        var before = await data.QueryAsync(shape);

        (await Should.ThrowAsync<StoreException>(data.OpenAsync)).Message.ShouldContain("already exists");

        (await data.QueryAsync(shape)).ShouldBe(before);
    }

    [Theory]
    [InlineData(DataSet.Format0, false)]
    [InlineData(DataSet.Format0, true)]
    [InlineData(DataSet.Format1, false)]
    [InlineData(DataSet.Format1, true)]
    public async Task Hosts_that_start_together_migrate_once(string release, bool isPostgres)
    {
        var data = await ReleasedAsync(release, isPostgres);

        await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => Task.Run(data.OpenAsync, Token)));

        (await data.QueryAsync("SELECT Name FROM Clusters")).ShouldBe(["demo"]);
        var imports = await data.QueryAsync("SELECT Id FROM Audit WHERE Json LIKE '%format 0%'");
        imports.Count.ShouldBe(release == DataSet.Format0 ? 1 : 0);
    }

    [Theory]
    [InlineData(DataSet.Format0)]
    [InlineData(DataSet.Format1)]
    public async Task Database_is_not_migrated_under_a_host_of_an_earlier_release(string release)
    {
        var data = await ReleasedAsync(release, isPostgres: true);
        var before = await data.QueryAsync(PostgresShape);
        await using var earlier = new NpgsqlConnection($"{data.Postgres};Application Name=masterplan;Pooling=false");
        await earlier.OpenAsync(Token);

        var refusal = await Should.ThrowAsync<StoreException>(data.OpenAsync);

        refusal.Message.ShouldContain("another release of Masterplan uses it from 127.0.0.1");
        (await data.QueryAsync(PostgresShape)).ShouldBe(before);
    }

    [Theory]
    [InlineData(DataSet.Format0)]
    [InlineData(DataSet.Format1)]
    public async Task Folder_is_not_migrated_under_a_host_of_an_earlier_release(string release)
    {
        var data = await ReleasedAsync(release, isPostgres: false);
        await File.WriteAllTextAsync(Path.Combine(data.Data, "masterplan.holder.json"), """{"Pid": 4711, "Command": "serve"}""", Token);
        var before = Directory.GetFiles(data.Data);
        await using (File.Open(Path.Combine(data.Data, "masterplan.lock"), FileMode.Open, FileAccess.Write, FileShare.None))
        {
            var refusal = await Should.ThrowAsync<DataFolderException>(data.OpenAsync);
            refusal.Message.ShouldContain("another release of Masterplan: process 4711");
            Directory.GetFiles(data.Data).ShouldBe(before);
        }

        await data.OpenAsync();
        (await data.QueryAsync("SELECT Name FROM Clusters")).ShouldBe(["demo"]);
    }

    private static async Task CreateFromModelAsync(OpenedData data)
    {
        Settings.Use(new Dictionary<string, string?> { ["MASTERPLAN_KEYS"] = data.Keys });
        var collection = new ServiceCollection().AddStores(new(data.Data), new(data.Postgres, null));
        await using var services = collection.BuildServiceProvider();
        var factories = collection.Select(service => service.ServiceType)
            .Where(type => type.IsGenericType && type.GetGenericTypeDefinition() == typeof(IDbContextFactory<>));
        foreach (var factory in factories)
        {
            await using var context = (DbContext)factory.GetMethod("CreateDbContext")!.Invoke(services.GetRequiredService(factory), null)!;
            await data.QueryAsync(context.Database.GenerateCreateScript());
        }
    }

    private async Task<OpenedData> EmptyAsync(string name, bool isPostgres) => new(
        Directory.CreateDirectory(Path.Combine(_root.Path, name)).FullName, Path.Combine(_root.Path, "keys"),
        isPostgres ? await server.NewDatabaseAsync() : null);

    private async Task<OpenedData> ReleasedAsync(string release, bool isPostgres)
    {
        var set = DataSet.Unpack(release, Path.Combine(_root.Path, release));
        if (!isPostgres)
            return OpenedData.Of(set);
        var postgres = await server.NewDatabaseAsync();
        await set.LoadAsync(postgres);
        return OpenedData.Of(set, postgres);
    }
}
