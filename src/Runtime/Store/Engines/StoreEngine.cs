using System.Runtime.ExceptionServices;
using DbUp.Builder;
using DbUp.Engine;
using DbUp.Helpers;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Store.Migrations;

namespace Masterplan.Runtime.Store.Engines;

internal abstract class StoreEngine
{
    /// <summary>The migration of a large database takes longer than any other statement, and other hosts wait for it.</summary>
    private static readonly TimeSpan MigrationTimeout = TimeSpan.FromMinutes(10);

    /// <summary>Without the password.</summary>
    public abstract string Name { get; }

    /// <summary>True if the database may neither answer nor fail, so that closing it must not wait.</summary>
    public abstract bool MayBeSilent { get; }

    public abstract string Begin { get; }

    /// <summary>Leases a run. Parameters: run, host, end of the lease, now.</summary>
    public abstract string Acquire { get; }

    /// <summary>The journal of a run and all that it dispatched, in commit order. Parameters: root, after and take.</summary>
    public abstract string JournalLines { get; }

    /// <summary>Null for databases with one host.</summary>
    public abstract string? NoteDefinitionChange { get; }

    public abstract string? DefinitionChanges { get; }

    public abstract void Configure(DbContextOptionsBuilder options);

    /// <summary>The folder of this database's migration scripts.</summary>
    protected abstract string Dialect { get; }

    /// <summary>Reads the version of the tables, 0 if there are none.</summary>
    protected abstract string ReadVersion { get; }

    /// <summary>Begins a transaction in which no other process migrates.</summary>
    protected abstract string BeginMigration { get; }

    /// <summary>Creates or migrates the tables first.</summary>
    public abstract DbConnection Open(Schema schema);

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

    /// <summary>Gives the space of deleted rows back to the disk, unless the database server does that itself.</summary>
    public virtual void FreeSpace(WriteSession session)
    {
    }

    /// <summary>Null if the disk is another machine's, or cannot be read.</summary>
    public virtual DiskSpace? ReadDisk() => null;

    /// <summary>Forgets the pooled connections. Returns false if new ones would behave the same.</summary>
    public virtual bool DropConnections() => false;

    public abstract void Exclude(WriteSession session, string key);

    /// <summary>Locks the key for other hosts until the result is disposed of.</summary>
    public abstract Task<IAsyncDisposable> ExcludeAsync(string key, CancellationToken cancellationToken);

    /// <summary>Runs the migrations between two versions. The caller has begun a transaction.</summary>
    public void Apply(DbConnection connection, Schema schema, int from, int to)
    {
        var reached = from;
        foreach (var step in schema.CodeBetween(from, to))
        {
            RunScripts(connection, schema.Between(reached, step.Number, Dialect));
            step.Run(connection);
            reached = step.Number;
        }

        RunScripts(connection, schema.Between(reached, to, Dialect));

        // Earlier releases read this number, so it replaces DbUp's journal.
        Execute(connection, WriteVersion(to));
    }

    protected abstract string WriteVersion(int version);

    protected abstract UpgradeEngineBuilder UpgradeOn(DbConnection connection);

    /// <summary>Called in the migration's transaction, before existing tables change.</summary>
    protected abstract void PrepareMigration(DbConnection connection, int version);

    /// <summary>One transaction runs all missing scripts, so a kill leaves the old tables or the new ones.</summary>
    protected void Migrate(DbConnection connection, Schema schema)
    {
        if (VersionOf(connection, schema) == schema.Version)
            return;
        Execute(connection, BeginMigration, MigrationTimeout);
        var found = VersionOf(connection, schema);
        if (found < schema.Version)
        {
            if (found > 0)
                PrepareMigration(connection, found);
            Apply(connection, schema, found, schema.Version);
        }

        Execute(connection, "COMMIT");
    }

    private void RunScripts(DbConnection connection, IEnumerable<SqlScript> scripts)
    {
        var result = UpgradeOn(connection).WithScripts(scripts).WithVariablesDisabled()
            .WithExecutionTimeout(MigrationTimeout).JournalTo(new NullJournal()).LogToNowhere().Build().PerformUpgrade();
        if (!result.Successful)
            ExceptionDispatchInfo.Throw(result.Error);
    }

    private int VersionOf(DbConnection connection, Schema schema)
    {
        var found = Convert.ToInt32(Execute(connection, ReadVersion));
        if (found > schema.Version)
            throw new StoreException(StoreFault.Newer,
                $"The database '{Name}' was written by a newer program: its tables have version {found}, and this program supports "
                    + $"version {schema.Version}. Nothing was changed. Use the newer program, or another database.");
        return found;
    }

    protected static object? Execute(DbConnection connection, string sql, TimeSpan? timeout = null)
    {
        using var command = connection.CreateCommand();
#pragma warning disable CA2100 // Texts of this program.
        command.CommandText = sql;
#pragma warning restore CA2100
        if (timeout is { } longest)
            command.CommandTimeout = (int)longest.TotalSeconds;
        return command.ExecuteScalar();
    }
}
