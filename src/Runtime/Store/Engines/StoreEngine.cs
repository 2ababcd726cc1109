namespace Masterplan.Runtime.Store.Engines;

internal abstract class StoreEngine
{
    /// <summary>From the first release on, a change of the tables needs a migration script.</summary>
    public const int Schema = 1;

    /// <summary>Without the password.</summary>
    public abstract string Name { get; }

    /// <summary>True if the database may neither answer nor fail, so that closing it must not wait.</summary>
    public abstract bool MayBeSilent { get; }

    public abstract string Begin { get; }

    /// <summary>Leases a run. Parameters: run, host, end of the lease, now.</summary>
    public abstract string Acquire { get; }

    /// <summary>The journal of a run and all that it dispatched, in commit order. Parameters: root run, last position, limit.</summary>
    public abstract string JournalLines { get; }

    /// <summary>Null for databases with one host.</summary>
    public abstract string? NoteDefinitionChange { get; }

    public abstract string? DefinitionChanges { get; }

    public abstract void Configure(DbContextOptionsBuilder options);

    public abstract DbConnection Open(IEnumerable<TableSet> tables);

    public abstract Task<DbConnection> ConnectAsync(CancellationToken cancellationToken);

    /// <summary>All reads in the transaction see the same state.</summary>
    public abstract Task<DbTransaction> BeginSnapshotAsync(DbConnection connection, CancellationToken cancellationToken);

    public abstract object ValueOf(object? argument);

    /// <summary>Adds a statement to a batch, if <see cref="DbConnection.CanCreateBatch"/> is true.</summary>
    public virtual void Fill(DbBatchCommand command, SqlStatement statement) =>
        throw new NotSupportedException($"'{Name}' does not support batches.");

    /// <summary>False if the database has already rolled back after an error.</summary>
    public abstract bool IsInTransaction(DbConnection connection);

    public abstract StoreException Translate(Exception error);

    /// <summary>True if the database did not answer or is shutting down, so that a retry may succeed.</summary>
    public abstract bool IsAway(Exception error);

    /// <summary>The same for errors of activities, which EF Core may wrap.</summary>
    public bool IsAwayFor(Exception error) => error switch
    {
        DbException database => IsAway(database),
        AggregateException several => several.InnerExceptions.Any(IsAwayFor),
        DbUpdateException or InvalidOperationException => error.InnerException is { } inner && IsAwayFor(inner),
        _ => false,
    };

    public abstract void Exclude(WriteSession session, string key);

    /// <summary>Locks the key for other hosts until the result is disposed of.</summary>
    public abstract Task<IAsyncDisposable> ExcludeAsync(string key, CancellationToken cancellationToken);

    /// <summary>
    /// <c>version</c> reads the version of the tables, 0 if there are none. <c>begin</c> starts a transaction that excludes other
    /// processes. <c>note</c> stores the version.
    /// </summary>
    protected void CreateTables(DbConnection connection, string version, string begin, string note, IEnumerable<TableSet> tables)
    {
        var found = Convert.ToInt32(Execute(connection, version));
        if (found == Schema)
            return;
        if (found > Schema)
            throw new StoreException(StoreFault.Newer,
                $"The database '{Name}' was written by a newer program: its tables have version {found}, and this program supports "
                    + $"version {Schema}. Nothing was changed. Use the newer program, or another database.");
        Execute(connection, begin);
        if (Convert.ToInt32(Execute(connection, version)) == 0)
        {
            foreach (var set in tables)
                Execute(connection, set.Script());
            Execute(connection, note);
        }

        Execute(connection, "COMMIT");
    }

    protected static object? Execute(DbConnection connection, string sql)
    {
        using var command = connection.CreateCommand();
#pragma warning disable CA2100 // Texts of this program and of EF Core.
        command.CommandText = sql;
#pragma warning restore CA2100
        return command.ExecuteScalar();
    }
}
