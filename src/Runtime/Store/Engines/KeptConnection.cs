using System.Data;
using Microsoft.Data.Sqlite;

namespace Masterplan.Runtime.Store.Engines;

/// <summary>
/// Keeps its file and its prepared statements between the uses of a pooled context. SQLite needs longer to parse a small query than to
/// run it, and a connection that returns to the library's own pool loses its statements.
/// </summary>
internal sealed partial class KeptConnection(string connectionString, IdleConnections idle, bool flushes)
    : SqliteConnection(connectionString)
{
    public const string NoFlush = "PRAGMA synchronous=OFF";
    private const int MostStatements = 128;
    private readonly Dictionary<string, SqliteCommand> _prepared = [];
    private SqliteDataReader? _reader;

    public override ConnectionState State => idle.Contains(this) ? ConnectionState.Closed : base.State;

    /// <summary>SQLite checks for a lock every few milliseconds, .NET's library every 150.</summary>
    public static void SetBusyTimeout(SqliteConnection connection) =>
        SQLitePCL.raw.sqlite3_busy_timeout(connection.Handle!, connection.DefaultTimeout * 1000);

    public override void Open()
    {
        if (idle.Remove(this))
            return;
        base.Open();
        SetBusyTimeout(this);
        SQLitePCL.raw.sqlite3_wal_autocheckpoint(Handle!, SqliteEngine.WalPages);
        if (!flushes)
            SQLitePCL.raw.sqlite3_exec(Handle!, NoFlush);
    }

    /// <summary>An open reader or transaction would show the next user an old state.</summary>
    public override void Close()
    {
        if (State != ConnectionState.Open)
            return;
        _reader?.Dispose();
        Transaction?.Dispose();
        if (!idle.TryAdd(this))
            CloseFile();
    }

    public void CloseFile()
    {
        ForgetStatements();
        base.Close();
    }

    public override SqliteCommand CreateCommand() =>
        new Command(this) { Connection = this, CommandTimeout = DefaultTimeout, Transaction = Transaction };

    protected override void Dispose(bool disposing)
    {
        base.Dispose(disposing);
        if (disposing && idle.Remove(this))
            CloseFile();
    }

    /// <summary>SQLite parses a statement again for each value of a bound limit, unless that is part of a sum.</summary>
    [GeneratedRegex(@"\bLIMIT @\w+")]
    private static partial Regex BoundLimit();

    private SqliteDataReader? TryPrepared(SqliteCommand asked, CommandBehavior behavior)
    {
        // A statement holds its last values, and a blob may be a whole backup.
        var parameters = asked.Parameters.Cast<SqliteParameter>();
        if (_reader is { IsClosed: false } || parameters.Any(parameter => parameter.Value is byte[]))
            return null;
        if (!_prepared.TryGetValue(asked.CommandText, out var command))
        {
            if (_prepared.Count == MostStatements)
                ForgetStatements();
            _prepared[asked.CommandText] = command = base.CreateCommand();
#pragma warning disable CA2100 // The text of a command that exists already.
            command.CommandText = BoundLimit().Replace(asked.CommandText, "$0+0");
#pragma warning restore CA2100
        }

        command.Transaction = asked.Transaction;
        command.Parameters.Clear();
        command.Parameters.AddRange(parameters);
        return _reader = command.ExecuteReader(behavior);
    }

    private void ForgetStatements()
    {
        foreach (var command in _prepared.Values)
            command.Dispose();
        _prepared.Clear();
    }

    private sealed class Command(KeptConnection owner) : SqliteCommand
    {
        public override SqliteDataReader ExecuteReader(CommandBehavior behavior) =>
            owner.TryPrepared(this, behavior) ?? base.ExecuteReader(behavior);
    }
}

/// <summary>Closes the files when the host ends. EF Core does not dispose of the connections of pooled contexts.</summary>
internal sealed class IdleConnections : IDisposable
{
    private readonly Lock _gate = new();
    private HashSet<KeptConnection>? _idle = [];

    public bool Contains(KeptConnection connection)
    {
        lock (_gate)
            return _idle?.Contains(connection) == true;
    }

    public bool TryAdd(KeptConnection connection)
    {
        lock (_gate)
            return _idle?.Add(connection) == true;
    }

    public bool Remove(KeptConnection connection)
    {
        lock (_gate)
            return _idle?.Remove(connection) == true;
    }

    public void Dispose()
    {
        lock (_gate)
        {
            (var idle, _idle) = (_idle, null);
            foreach (var connection in idle ?? [])
                connection.CloseFile();
        }
    }
}
