using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Nodes;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Host.Tests.Server.Exports;
using Masterplan.Operations.Access;
using Masterplan.Operations.Setup;
using Masterplan.Releases;
using Masterplan.Runtime.Definitions;
using Masterplan.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Host.Tests.Server.Formats;

/// <summary>Opens what the released programs wrote. tests/System/Rehearsals continues to work with it.</summary>
[Trait("Needs", "system")]
public sealed class ReleasedDataTests(DatabaseServer server) : IClassFixture<DatabaseServer>, IDisposable
{
    private readonly TemporaryFolder _root = new();

    public static TheoryData<string> Releases => [.. DataSet.Names];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _root.Dispose();

    [Theory]
    [MemberData(nameof(Releases))]
    public async Task Folder_export_and_PostgreSQL_of_a_release_open_whole(string release)
    {
        var set = DataSet.Unpack(release, _root.Path);
        var stored = await RowCountsAsync(DataSet.Unpack(release, set.PathOf("untouched")));
        var (folder, postgres) = (OpenedData.Of(set), OpenedData.Of(set, await server.NewDatabaseAsync()));
        await set.LoadAsync(postgres.Postgres!);
        var importedFolder = new OpenedData(set.PathOf("imported"), set.PathOf("other keys"));
        var importedPostgres = importedFolder with { Postgres = await server.NewDatabaseAsync() };
        await importedFolder.ImportAsync(set.Export);
        await importedPostgres.ImportAsync(set.Export);

        var expected = await folder.ContentAsync();

        // The migration adds a document for each workflow that this release has shipped.
        if (release == DataSet.Format1)
            stored["Documents"] += Directory.GetFiles(Repository.PathOf("tests", "Released", "Workflows", "430744d9")).Length;
        foreach (var (table, count) in stored)
            RowsOf(table, expected, stored.ContainsKey("DisruptionLocks")).Count().ShouldBe(count, table);
        foreach (var data in new[] { folder, postgres, importedFolder, importedPostgres })
        {
            // Each export and migration has added its own lines to the audit log.
            var content = await data.ContentAsync();
            foreach (var table in expected.Keys.Except(["Audit", "Documents"]))
                content[table].ShouldBe(expected[table], table);
            await ShouldKnowItsUsersAsync(data, set);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Only_encryption_key_of_format_0_becomes_the_first_of_the_list(bool isPostgres)
    {
        var set = DataSet.Unpack(DataSet.Format0, _root.Path);
        var data = OpenedData.Of(set, isPostgres ? await server.NewDatabaseAsync() : null);
        if (isPostgres)
            await set.LoadAsync(data.Postgres!);
        await using var services = await data.ServicesAsync();

        var secrets = services.GetRequiredService<ISecretStore>();
        var key = JsonSerializer.Deserialize<EncryptionKey[]>(secrets.Read("clusters/demo/encryption-keys"))!.ShouldHaveSingleItem();
        var onMaster = Directory.GetFiles(set.Data, "encryption.yaml", SearchOption.AllDirectories).ShouldHaveSingleItem();
        (await File.ReadAllTextAsync(onMaster, Token)).ShouldContain($"- name: {key.Name}\n        secret: {key.Secret}\n");
        secrets.Read("clusters/demo/encryption-key").ShouldBeNull();
    }

    [Fact]
    public async Task Files_of_format_0_are_imported_once_and_stay_as_they_are()
    {
        var set = DataSet.Unpack(DataSet.Format0, Path.Combine(_root.Path, "a folder #1?"));
        var (data, before) = (OpenedData.Of(set), Hashes(set));
        await data.OpenAsync();
        await data.QueryAsync(
            "DELETE FROM Clusters; DELETE FROM Ledger; DELETE FROM Changes; DELETE FROM Secrets; DELETE FROM Definitions");

        await data.OpenAsync();

        (await data.QueryAsync("SELECT Name FROM Clusters")).ShouldBeEmpty();
        Hashes(set).ShouldBe(before);
    }

    [Fact]
    public async Task Tables_of_format_0_stay_in_a_schema_of_their_own()
    {
        var set = DataSet.Unpack(DataSet.Format0, _root.Path);
        var data = OpenedData.Of(set, await server.NewDatabaseAsync());
        await set.LoadAsync(data.Postgres!);
        const string Content = """SELECT "Name", md5("Content"), (SELECT count(*) FROM journal) FROM "Secrets" ORDER BY 1""";
        var before = await data.QueryAsync(Content);

        await data.OpenAsync();

        (await (data with { Postgres = $"{data.Postgres};Search Path=public_format0" }).QueryAsync(Content)).ShouldBe(before);
    }

    [Fact]
    public async Task Commits_that_a_killed_program_left_in_its_log_are_imported()
    {
        var set = DataSet.Unpack(DataSet.Format0, _root.Path);
        var path = Path.Combine(set.Data, "clusters.db");
        await using var killed = new Microsoft.Data.Sqlite.SqliteConnection($"Data Source={path};Pooling=false");
        await killed.OpenAsync(Token);
        await using var command = killed.CreateCommand();
        command.CommandText = "UPDATE Nodes SET MachineId = 'late'";
        await command.ExecuteNonQueryAsync(Token);
        await File.AppendAllTextAsync(Path.Combine(set.Data, "audit.jsonl"), """{"at":"2026""", Token);
        await File.WriteAllTextAsync(Path.Combine(set.Data, "secrets/clusters/demo/ssh.5d41.new"), "half", Token);
        var data = OpenedData.Of(set);

        await ShouldKnowItsUsersAsync(data, set);

        (await data.QueryAsync("SELECT DISTINCT MachineId FROM Nodes")).ShouldBe(["late"]);
        (await data.QueryAsync("SELECT Name FROM Secrets WHERE Name LIKE '%.new'")).ShouldBeEmpty();
    }

    [Theory]
    [InlineData("runs.db")]
    [InlineData("clusters.db")]
    [InlineData("access.json")]
    public async Task Damaged_file_of_format_0_is_named_and_nothing_is_imported(string name)
    {
        var set = DataSet.Unpack(DataSet.Format0, _root.Path);
        var (data, path) = (OpenedData.Of(set), Path.Combine(set.Data, name));
        var whole = await File.ReadAllBytesAsync(path, Token);
        await File.WriteAllBytesAsync(path, whole[..(whole.Length / 2)], Token);

        (await Should.ThrowAsync<DataFolderException>(data.OpenAsync)).Message.ShouldContain($"'{path}' is damaged");

        (await data.QueryAsync("SELECT Id FROM Instances UNION SELECT Name FROM Documents")).ShouldBeEmpty();
        await File.WriteAllBytesAsync(path, whole, Token);
        await ShouldKnowItsUsersAsync(data, set);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Format_0_is_not_imported_with_another_key_ring(bool isPostgres)
    {
        var set = DataSet.Unpack(DataSet.Format0, _root.Path);
        var data = OpenedData.Of(set, isPostgres ? await server.NewDatabaseAsync() : null);
        if (isPostgres)
            await set.LoadAsync(data.Postgres!);

        var refusal = await Should.ThrowAsync<SecretException>((data with { Keys = set.PathOf("mistyped") }).OpenAsync);

        refusal.Message.ShouldContain("MASTERPLAN_KEYS");
        Path.Exists(set.PathOf("mistyped")).ShouldBeFalse();
        await ShouldKnowItsUsersAsync(data, set);
    }

    [Fact]
    public async Task Database_that_was_created_beside_the_files_keeps_its_accounts_and_its_audit_log()
    {
        var set = DataSet.Unpack(DataSet.Format0, _root.Path);
        var beside = new OpenedData(set.PathOf("beside"), set.Keys);
        await using (var services = await beside.ServicesAsync())
        {
            await services.GetRequiredService<Accounts>().AddUserAsync("eve", AccessRole.Viewer, "the password of eve");
            await services.GetRequiredService<Accounts>().AddUserAsync("ADA", AccessRole.Viewer, "another password");
            await services.GetRequiredService<AuditLog>().AddAsync(services.GetRequiredService<AuditLog>().Command("users add eve"));
        }

        File.Move(Path.Combine(beside.Data, "masterplan.db"), Path.Combine(set.Data, "masterplan.db"));
        var data = OpenedData.Of(set);

        await ShouldKnowItsUsersAsync(data, set);

        await using var opened = await data.ServicesAsync();
        opened.GetRequiredService<Accounts>().List.Users.Select(user => user.Name).ShouldBe(["ada", "bob", "eve"]);
        (await opened.GetRequiredService<AuditLog>().ReadAsync(null, 0, 2, Token))[1].What.ShouldBe("users add eve");
        File.Exists(Path.Combine(set.Data, "masterplan.db.replaced")).ShouldBeTrue();
    }

    [Fact]
    public async Task Database_with_clusters_of_its_own_is_not_replaced_by_the_files_beside_it()
    {
        var (old, set) = (DataSet.Unpack(DataSet.Format0, Path.Combine(_root.Path, "old")), DataSet.Unpack(DataSet.Format1, _root.Path));
        var data = OpenedData.Of(set);
        var before = await data.ContentAsync();
        foreach (var name in new[] { "runs.db", "clusters.db", "access.json" })
            File.Copy(Path.Combine(old.Data, name), Path.Combine(set.Data, name));

        (await data.ContentAsync()).ShouldBeThatOf(before);
    }

    private static async Task ShouldKnowItsUsersAsync(OpenedData data, DataSet set)
    {
        await using var services = await data.ServicesAsync();
        var (accounts, audit) = (services.GetRequiredService<Accounts>(), services.GetRequiredService<AuditLog>());
        accounts.Verify("ada", "the password of ada").ShouldNotBeNull().Role.ShouldBe(AccessRole.Admin);
        accounts.Find("bob").ShouldNotBeNull().Role.ShouldBe(AccessRole.Viewer);
        accounts.FindKey(set.ApiKey).ShouldNotBeNull().Name.ShouldBe("pipeline");
        (await audit.CheckAsync(Token)).Fault.ShouldBeNull();
        var recorded = File.ReadLines(set.PathOf("audit.json")).Select(line => (string)JsonNode.Parse(line)!["what"]!).ToList();
        (await audit.ReadAsync(null, 0, 1000, Token)).Select(entry => entry.What).TakeLast(recorded.Count).ShouldBe(recorded);
        var edited = await services.GetRequiredService<IWorkflowDefinitions>().FindAsync("worker-add", cancellationToken: Token);
        edited.ShouldNotBeNull().Document["description"]!.ToString().ShouldBe("Edited by a user.");
    }

    /// <summary>The rows that stem from a table of a release. If it had a table of locks, its locks and runs have added claims.</summary>
    private static IEnumerable<string> RowsOf(
        string table, IReadOnlyDictionary<string, IReadOnlyList<string>> content, bool hadLockTable)
    {
        return table switch
        {
            "DisruptionLocks" => Claims("lock"),
            "Claims" when hadLockTable => content[table].Except(Claims("lock")).Except(Claims("work")),
            _ => content[table],
        };

        IEnumerable<string> Claims(string kind) =>
            content["Claims"].Where(row => row.Contains($"KIND={kind},", StringComparison.Ordinal));
    }

    /// <summary>Counted in the release's own files.</summary>
    private static async Task<Dictionary<string, int>> RowCountsAsync(DataSet set)
    {
        var counts = new Dictionary<string, int>();
        const string Tables = "SELECT name FROM sqlite_master WHERE type = 'table' AND name NOT GLOB '__EF*' AND name <> 'sqlite_sequence'";
        foreach (var file in Directory.GetFiles(set.Data, "*.db"))
            foreach (var table in await OpenedData.QueryFileAsync(file, Tables))
                counts[table] = (await OpenedData.QueryFileAsync(file, $"SELECT rowid FROM {table}")).Count;
        if (!counts.ContainsKey("Secrets"))
            counts["Secrets"] = Directory.GetFiles(Path.Combine(set.Data, "secrets"), "*", SearchOption.AllDirectories).Length;
        counts["Instances"].ShouldBeGreaterThan(5);
        return counts;
    }

    private static List<string> Hashes(DataSet set) =>
    [
        .. Directory.GetFiles(set.Data, "*", SearchOption.AllDirectories)
            .Where(file => !Path.GetFileName(file).StartsWith("masterplan.", StringComparison.Ordinal)).Order(StringComparer.Ordinal)
            .Select(file => $"{file} {Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(file)))}"),
    ];
}
