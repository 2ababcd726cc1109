using System.Runtime.CompilerServices;
using Masterplan.Runtime.Store.Engines;
using Masterplan.Runtime.Store.Migrations;
using Microsoft.Data.Sqlite;

namespace Masterplan.Runtime.Hosting.Copies;

/// <summary>Rows of an earlier version, migrated in a temporary database. SQLite deletes its file even after a kill.</summary>
internal sealed class StagedRows : IAsyncDisposable
{
    private readonly SqliteConnection _connection = new("Data Source=;Pooling=false");

    public static async Task<StagedRows> OfAsync(
        Schema schema, int version, IAsyncEnumerable<TableRows> content, CancellationToken cancellationToken)
    {
        var staged = new StagedRows();
        try
        {
            await staged.FillAsync(schema, version, content, cancellationToken);
            return staged;
        }
        catch
        {
            await staged.DisposeAsync();
            throw;
        }
    }

    public async IAsyncEnumerable<TableRows> ReadAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var catalogue = await TableRows.ReadAsync(_connection, "sqlite_master", "rowid", cancellationToken);
        var (type, name) = (catalogue.IndexOf("type"), catalogue.IndexOf("name"));
        var tables = await catalogue.Rows.Where(row => row[type] is "table" && row[name] is not "sqlite_sequence")
            .Select(row => (string)row[name]!).ToListAsync(cancellationToken);
        foreach (var table in tables)
            yield return await TableRows.ReadAsync(_connection, table, "rowid", cancellationToken);
    }

    public ValueTask DisposeAsync() => _connection.DisposeAsync();

    private async Task FillAsync(Schema schema, int version, IAsyncEnumerable<TableRows> content, CancellationToken cancellationToken)
    {
        using var engine = new SqliteEngine("");
        await _connection.OpenAsync(cancellationToken);
        await using var transaction = await _connection.BeginTransactionAsync(cancellationToken);
        engine.Apply(_connection, schema, 0, version);
        await foreach (var rows in content.WithCancellation(cancellationToken))
            await WriteAsync(rows, version, cancellationToken);
        engine.Apply(_connection, schema, version, schema.Version);
        await transaction.CommitAsync(cancellationToken);
    }

    private async Task WriteAsync(TableRows rows, int version, CancellationToken cancellationToken)
    {
        const int InvalidStatement = 1;
        try
        {
            await SqliteRows.WriteAsync(_connection, rows.Table, rows, cancellationToken);
        }
        catch (SqliteException exception) when (exception.SqliteErrorCode == InvalidStatement)
        {
            throw new InvalidOperationException($"Version {version} has no table '{rows.Table}' with these columns.", exception);
        }
    }
}
