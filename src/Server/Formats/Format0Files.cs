using System.Runtime.CompilerServices;
using Masterplan.Operations.Access;
using Masterplan.Operations.Setup;
using Masterplan.Runtime.Hosting.Copies;
using Masterplan.Runtime.Json;
using Microsoft.Data.Sqlite;

namespace Masterplan.Server.Formats;

/// <summary>The files in which format 0 kept a data folder. They are only read.</summary>
internal sealed class Format0Files(DataFolder folder)
{
    private const string Runs = "runs.db";
    private const string Clusters = "clusters.db";
    private const string Secrets = "secrets";
    private const string Accounts = "access.json";
    private const string Audit = "audit.jsonl";

    public IReadOnlyList<string> Found => [.. new[] { Runs, Clusters, Secrets, Accounts, Audit }.Where(name => Path.Exists(PathOf(name)))];

    /// <summary>The program of format 0 appends a line for everything that somebody asks it to do.</summary>
    public long AuditBytes => new FileInfo(PathOf(Audit)) is { Exists: true } file ? file.Length : 0;

    public async IAsyncEnumerable<TableRows> ReadAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        foreach (var (name, tables) in new[] { (Runs, Format0Rows.RunTables), (Clusters, Format0Rows.ClusterTables) })
        {
            if (!File.Exists(PathOf(name)))
                continue;
            await using var connection = await OpenAsync(PathOf(name), cancellationToken);
            foreach (var table in await ExistingAsync(connection, PathOf(name), tables, cancellationToken))
                yield return await TableRows.ReadAsync(connection, table, "rowid", cancellationToken);
        }

        yield return new(Format0Rows.Secrets, ["Name", "Content"], ReadSecrets().ToAsyncEnumerable());
        yield return new(Format0Rows.Documents, ["Name", "Json"], ReadAccounts().ToAsyncEnumerable());
        yield return new(Format0Rows.Audit, ["Json"], ReadAudit().ToAsyncEnumerable());
    }

    /// <summary>An import of format 0 that was killed at its end has not moved all files into their place.</summary>
    private string PathOf(string name)
    {
        var unmoved = Path.Combine(folder.Root, "import.whole", name);
        return Path.Exists(unmoved) ? unmoved : Path.Combine(folder.Root, name);
    }

    private static async Task<SqliteConnection> OpenAsync(string path, CancellationToken cancellationToken)
    {
        // A killed program has left its last commits in the log. Without a log, `immutable` keeps SQLite from creating one.
        var escaped = string.Join('/', path.Split('/').Select(Uri.EscapeDataString));
        var source = File.Exists($"{path}-wal") ? path : $"file:{escaped}?immutable=1";
        var settings = new SqliteConnectionStringBuilder { DataSource = source, Mode = SqliteOpenMode.ReadOnly, Pooling = false };
        var connection = new SqliteConnection(settings.ToString());
        await connection.OpenAsync(cancellationToken);
        return connection;
    }

    /// <summary>A program that was killed during its first start has not created all tables.</summary>
    private static async Task<List<string>> ExistingAsync(
        SqliteConnection connection, string path, IReadOnlyList<string> tables, CancellationToken cancellationToken)
    {
        try
        {
            await using var check = connection.CreateCommand();
            check.CommandText = "PRAGMA quick_check(1)";
            if (await check.ExecuteScalarAsync(cancellationToken) is string fault and not "ok")
                throw new SqliteException(fault, SQLitePCL.raw.SQLITE_CORRUPT);
            var catalogue = await TableRows.ReadAsync(connection, "sqlite_master", "rowid", cancellationToken);
            var name = catalogue.IndexOf("name");
            return await catalogue.Rows.Select(row => (string)row[name]!).Where(tables.Contains).ToListAsync(cancellationToken);
        }
        catch (SqliteException exception)
        {
            throw Damaged(path, exception);
        }
    }

    private IEnumerable<object?[]> ReadSecrets()
    {
        var secrets = PathOf(Secrets);
        var files = Directory.Exists(secrets) ? Directory.GetFiles(secrets, "*", SearchOption.AllDirectories) : [];
        // The others were being written when the program was killed.
        foreach (var file in files.Where(file => !file.EndsWith(".new", StringComparison.Ordinal)).Order(StringComparer.Ordinal))
            yield return [Path.GetRelativePath(secrets, file), File.ReadAllBytes(file)];
    }

    private IEnumerable<object?[]> ReadAccounts()
    {
        var path = PathOf(Accounts);
        if (!File.Exists(path))
            return [];
        var json = File.ReadAllText(path);
        return FaultOf<AccessList>(json) is { } fault ? throw Damaged(path, fault) : [[Format0Rows.AccessDocument, json]];
    }

    /// <summary>Format 0 also passed over lines that a crash had cut short.</summary>
    private IEnumerable<object?[]> ReadAudit() => File.Exists(PathOf(Audit))
        ? File.ReadLines(PathOf(Audit)).Where(line => FaultOf<AuditEntry>(line) is null).Select(object?[] (line) => [line])
        : [];

    private static JsonException? FaultOf<T>(string json)
    {
        try
        {
            return RuntimeJson.Deserialize<T>(json) is null ? new JsonException("It is null.") : null;
        }
        catch (JsonException exception)
        {
            return exception;
        }
    }

    private static DataFolderException Damaged(string path, Exception cause) =>
        new($"The data of format 0 was not imported, because '{path}' is damaged: {cause.Message} Restore it from a backup.", cause);
}
