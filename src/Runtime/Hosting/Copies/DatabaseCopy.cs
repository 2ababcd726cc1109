using System.Data;
using System.Runtime.CompilerServices;
using Masterplan.Runtime.Store;
using Masterplan.Runtime.Store.Engines;
using Masterplan.Runtime.Store.Engines.Postgres;
using Masterplan.Runtime.Store.Migrations;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore.Metadata;
using Npgsql;

namespace Masterplan.Runtime.Hosting.Copies;

public sealed class DatabaseCopy : IAsyncDisposable
{
    /// <summary>Leases belong to hosts of the old database.</summary>
    private const string ReleaseLeases = "UPDATE Instances SET LeaseUntil = NULL";
    private const string CountRunsUnderWay = "SELECT count(*) FROM Instances WHERE Status = 0 AND Id = RootInstanceId";
    private readonly StoreEngine _engine;
    private readonly DbConnection _connection;
    private readonly Schema _schema;
    private readonly IReadOnlyList<IEntityType> _tables;

    private DatabaseCopy(StoreEngine engine, DbConnection connection, Schema schema, IReadOnlyList<IEntityType> tables) =>
        (_engine, _connection, _schema, _tables) = (engine, connection, schema, tables);

    /// <summary>The version of this program's tables.</summary>
    public int Schema => _schema.Version;

    public string Name => _engine.Name;

    private bool IsPostgres => _connection is NpgsqlConnection;

    public static async Task<DatabaseCopy> OpenAsync(IServiceProvider services, CancellationToken cancellationToken)
    {
        services.GetRequiredService<ISharedStore>().Open();
        var engine = services.GetRequiredService<StoreEngine>();
        return Of(services, await engine.ConnectAsync(cancellationToken));
    }

    /// <summary>Returns texts such as "3 rows in Instances". Empty if there are no rows.</summary>
    public Task<IReadOnlyList<string>> HeldAsync(CancellationToken cancellationToken) =>
        HeldAsync(new Dictionary<string, string>(), cancellationToken);

    /// <summary>Does not count the replaceable rows, which have a condition in SQL for each table.</summary>
    public async Task<IReadOnlyList<string>> HeldAsync(
        IReadOnlyDictionary<string, string> replaceable, CancellationToken cancellationToken)
    {
        var held = new List<string>();
        foreach (var table in _tables.Select(one => one.GetTableName()!))
        {
            var condition = replaceable.GetValueOrDefault(table, "FALSE");
            var query = $"SELECT count(*) FROM {table} WHERE NOT ({condition})";
            if (await ExecuteAsync(query, cancellationToken) is long count and > 0)
                held.Add($"{count} rows in {table}");
        }

        return held;
    }

    /// <summary>All later reads see the database's current state. Returns the number of unfinished runs, without dispatched ones.</summary>
    public async Task<long> BeginSnapshotAsync(CancellationToken cancellationToken)
    {
        await _engine.BeginSnapshotAsync(_connection, cancellationToken);
        // SQLite's snapshot begins with the first read.
        return (long)(await ExecuteAsync(CountRunsUnderWay, cancellationToken))!;
    }

    /// <summary>Rows are in the order in which they were written.</summary>
    public async IAsyncEnumerable<TableRows> ReadAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        foreach (var table in _tables)
            yield return await TableRows.ReadAsync(_connection, table.GetTableName()!, OrderOf(table), cancellationToken);
    }

    /// <summary>Copies everything or nothing. If the tables are not empty, this returns their content and changes nothing.</summary>
    public async Task<(long Rows, IReadOnlyList<string> Held)> FillAsync(
        IAsyncEnumerable<TableRows> content,
        IReadOnlyDictionary<string, string> replaceable,
        CancellationToken cancellationToken)
    {
        await using var transaction = await _connection.BeginTransactionAsync(
            IsPostgres ? IsolationLevel.ReadCommitted : IsolationLevel.Serializable, cancellationToken);
        if (IsPostgres)
            foreach (var table in _tables)
                await ExecuteAsync($"LOCK TABLE {table.GetTableName()} IN EXCLUSIVE MODE", cancellationToken);
        if (await HeldAsync(replaceable, cancellationToken) is { Count: > 0 } held)
            return (0, held);

        foreach (var table in replaceable.Keys)
            await ExecuteAsync($"DELETE FROM {table}", cancellationToken);
        var count = await WriteAsync(content, cancellationToken);
        await transaction.CommitAsync(cancellationToken);
        return (count, []);
    }

    /// <summary>Passes rows of an earlier version through the migration scripts, in a temporary database.</summary>
    public async IAsyncEnumerable<TableRows> MigrateAsync(
        int version, IAsyncEnumerable<TableRows> content, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await using var staged = await StagedRows.OfAsync(_schema, version, content, cancellationToken);
        await foreach (var table in staged.ReadAsync(cancellationToken))
            yield return table;
    }

    public StoreException Explain(DbException error) => _engine.Translate(error);

    public ValueTask DisposeAsync() => _connection.DisposeAsync();

    internal static DatabaseCopy Of(IServiceProvider services, DbConnection connection) => new(
        services.GetRequiredService<StoreEngine>(), connection, services.GetRequiredService<Schema>(),
        [.. services.GetServices<TableSet>().SelectMany(Tables)]);

    /// <summary>The caller has begun a transaction.</summary>
    internal async Task<long> WriteAsync(IAsyncEnumerable<TableRows> content, CancellationToken cancellationToken)
    {
        var count = 0L;
        await foreach (var rows in content.WithCancellation(cancellationToken))
            count += await WriteAsync(rows, cancellationToken);
        await FinishAsync(cancellationToken);
        return count;
    }

    private static List<IEntityType> Tables(TableSet set)
    {
        using var context = set.Open();
        return [.. context.Model.GetEntityTypes()];
    }

    private static string? PositionOf(IEntityType table) => table.FindProperty(PostgresModel.Position)?.GetColumnName();

    private static string? NumberOf(IEntityType table) =>
        table.FindPrimaryKey()!.Properties is [{ ValueGenerated: ValueGenerated.OnAdd } number] && number.ClrType == typeof(long)
            ? number.GetColumnName()
            : null;

    private async Task<long> WriteAsync(TableRows rows, CancellationToken cancellationToken)
    {
        var table = _tables.First(known => string.Equals(known.GetTableName(), rows.Table, StringComparison.OrdinalIgnoreCase));
        return _connection is NpgsqlConnection postgres
            ? await PostgresRows.WriteAsync(postgres, table.GetTableName()!, PositionOf(table), rows, cancellationToken)
            : await SqliteRows.WriteAsync(_connection, table.GetTableName()!, rows, cancellationToken);
    }

    /// <summary>PostgreSQL's sequences must continue after the highest copied number.</summary>
    private async Task FinishAsync(CancellationToken cancellationToken)
    {
        foreach (var table in IsPostgres ? _tables : [])
            if (NumberOf(table) is { } column)
                await ExecuteAsync($"SELECT setval(pg_get_serial_sequence('{table.GetTableName()}', '{column}'), (SELECT "
                    + $"coalesce(max({column}), 0) + 1 FROM {table.GetTableName()}), false)", cancellationToken);
        await ExecuteAsync(ReleaseLeases, cancellationToken);
    }

    private string OrderOf(IEntityType table) => !IsPostgres
        ? "rowid"
        : PositionOf(table) ?? string.Join(", ", table.FindPrimaryKey()!.Properties.Select(property => property.GetColumnName()));

    private async Task<object?> ExecuteAsync(string sql, CancellationToken cancellationToken)
    {
        await using var command = Command(sql);
        return await command.ExecuteScalarAsync(cancellationToken);
    }

    private DbCommand Command(string sql)
    {
        var command = _connection.CreateCommand();
#pragma warning disable CA2100 // Names are the model's.
        command.CommandText = sql;
#pragma warning restore CA2100
        return command;
    }
}

/// <summary>Uses COPY in text format, so that the server converts each value to its column's type, such as SQLite's 1 to true.</summary>
internal static class PostgresRows
{
    /// <summary>
    /// <c>position</c> is the column that numbers the rows, if any. The copied numbers are lower than all that the server assigns.
    /// </summary>
    public static async Task<long> WriteAsync(
        NpgsqlConnection connection, string table, string? position, TableRows rows, CancellationToken cancellationToken)
    {
        var columns = position is null ? rows.Columns : rows.Columns.Append(position);
        await using var writer = await connection.BeginTextImportAsync(
            $"COPY {table} ({string.Join(", ", columns)}) FROM STDIN", cancellationToken);
        var line = new StringBuilder();
        var count = 0L;
        await foreach (var row in rows.Rows.WithCancellation(cancellationToken))
        {
            count++;
            line.Clear().AppendJoin('\t', row.Select(TextOf));
            if (position is not null)
                line.Append('\t').Append(count);
            await writer.WriteAsync(line.Append('\n'), cancellationToken);
        }

        return count;
    }

    private static string TextOf(object? value) => value switch
    {
        null => "\\N",
        bool flag => flag ? "t" : "f",
        long number => number.ToString(CultureInfo.InvariantCulture),
        double number => number.ToString("R", CultureInfo.InvariantCulture),
        byte[] bytes => "\\\\x" + Convert.ToHexString(bytes),
        // PostgreSQL texts cannot contain a zero character.
        string text =>
            text.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\t", "\\t", StringComparison.Ordinal)
                .Replace("\n", "\\n", StringComparison.Ordinal)
            .Replace("\r", "\\r", StringComparison.Ordinal).Replace('\0', '\uFFFD'),
        _ => throw new ArgumentException($"A value of type {value.GetType()} cannot be written."),
    };
}

/// <summary>Needs a transaction, or each row takes a write to the disk.</summary>
internal static class SqliteRows
{
    public static async Task<long> WriteAsync(DbConnection connection, string table, TableRows rows, CancellationToken cancellationToken)
    {
        await using var command = connection.CreateCommand();
#pragma warning disable CA2100 // The table is the model's, and columns are quoted.
        command.CommandText = $"INSERT INTO \"{table}\" ({string.Join(", ", rows.Columns.Select(column => $"\"{column}\""))}) "
            + $"VALUES ({string.Join(", ", rows.Columns.Select((_, index) => $"@p{index}"))})";
#pragma warning restore CA2100
        var values = rows.Columns.Select((_, index) => new SqliteParameter($"@p{index}", null)).ToArray();
        command.Parameters.AddRange(values);
        var count = 0L;
        await foreach (var row in rows.Rows.WithCancellation(cancellationToken))
        {
            for (var column = 0; column < row.Length; column++)
                values[column].Value = row[column] ?? DBNull.Value;
            await command.ExecuteNonQueryAsync(cancellationToken);
            count++;
        }

        return count;
    }
}
