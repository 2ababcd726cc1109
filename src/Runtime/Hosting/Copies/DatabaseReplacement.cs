using System.Data;
using Masterplan.Runtime.Store;
using Masterplan.Runtime.Store.Engines;
using Masterplan.Runtime.Store.Engines.Postgres;
using Masterplan.Runtime.Store.Migrations;

namespace Masterplan.Runtime.Hosting.Copies;

/// <summary>
/// Replaces a database's content with rows of an earlier version, in one transaction. No other host migrates meanwhile, and nothing
/// changes without <see cref="CommitAsync"/>.
/// </summary>
public sealed class DatabaseReplacement : IAsyncDisposable
{
    private readonly IServiceProvider _services;
    private readonly StoreEngine _engine;
    private readonly DbConnection _connection;
    private DbTransaction? _transaction;

    private DatabaseReplacement(IServiceProvider services, StoreEngine engine, DbConnection connection) =>
        (_services, _engine, _connection) = (services, engine, connection);

    public string Name => _engine.Name;

    /// <summary>Creates no tables.</summary>
    public static async Task<DatabaseReplacement> ConnectAsync(IServiceProvider services, CancellationToken cancellationToken)
    {
        var engine = services.GetRequiredService<StoreEngine>();
        return new(services, engine, await engine.ConnectAsync(cancellationToken));
    }

    public static StoreException Explain(IServiceProvider services, DbException error) =>
        services.GetRequiredService<StoreEngine>().Translate(error);

    /// <summary>Waits for other hosts, so check again afterwards whether the replacement is still needed.</summary>
    public async Task BeginAsync(CancellationToken cancellationToken)
    {
        var isPostgres = _engine is PostgresEngine;
        _transaction = await _connection.BeginTransactionAsync(
            isPostgres ? IsolationLevel.ReadCommitted : IsolationLevel.Serializable, cancellationToken);
        if (isPostgres)
            await ExecuteAsync($"SELECT pg_advisory_xact_lock({PostgresAccess.LockOf(PostgresEngine.SchemaLock)})", cancellationToken);
    }

    /// <summary>Returns the first value of the result.</summary>
    public async Task<object?> ExecuteAsync(string sql, CancellationToken cancellationToken)
    {
        await using var command = _connection.CreateCommand();
#pragma warning disable CA2100 // Texts of this program.
        command.CommandText = sql;
#pragma warning restore CA2100
        return await command.ExecuteScalarAsync(cancellationToken);
    }

    public Task<TableRows> ReadAsync(string table, string order, CancellationToken cancellationToken) =>
        TableRows.ReadAsync(_connection, table, order, cancellationToken);

    /// <summary>
    /// Reads all rows first, so they may come from this database. SQLite's tables exist and are emptied, after a copy of the file if
    /// they have rows. In PostgreSQL, the statement <c>moveAway</c> makes room for new tables.
    /// </summary>
    public async Task CommitAsync(int version, IAsyncEnumerable<TableRows> content, string? moveAway, CancellationToken cancellationToken)
    {
        var schema = _services.GetRequiredService<Schema>();
        var target = DatabaseCopy.Of(_services, _connection);
        (_engine as PostgresEngine)?.RefuseOtherReleases(_connection);
        await using var staged = await StagedRows.OfAsync(schema, version, content, cancellationToken);
        if (moveAway is not null)
        {
            await ExecuteAsync(moveAway, cancellationToken);
            _engine.Apply(_connection, schema, 0, schema.Version);
        }
        else if (await target.HeldAsync(cancellationToken) is { Count: > 0 })
        {
            SqliteCopy.Write(Name, $"{Name}.replaced");
            await foreach (var table in staged.ReadAsync(cancellationToken))
                await ExecuteAsync($"DELETE FROM {table.Table}", cancellationToken);
        }

        await target.WriteAsync(staged.ReadAsync(cancellationToken), cancellationToken);
        await _transaction!.CommitAsync(cancellationToken);
    }

    public async ValueTask DisposeAsync()
    {
        if (_transaction is not null)
            await _transaction.DisposeAsync();
        await _connection.DisposeAsync();
    }
}
