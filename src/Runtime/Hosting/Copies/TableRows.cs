using System.Runtime.CompilerServices;
using Masterplan.Runtime.Store;
using Masterplan.Runtime.Store.Engines.Postgres;

namespace Masterplan.Runtime.Hosting.Copies;

/// <summary>
/// Values are null, long, double, bool, string or byte[]. Read the rows once, before the next table. The case of names depends on the
/// database.
/// </summary>
public sealed record TableRows(string Table, IReadOnlyList<string> Columns, IAsyncEnumerable<object?[]> Rows)
{
    /// <summary>Leaves out the journal's positions, because each database assigns its own.</summary>
    public static async Task<TableRows> ReadAsync(DbConnection connection, string table, string order, CancellationToken cancellationToken)
    {
        await using var command = Command(connection, $"SELECT * FROM \"{table}\" LIMIT 0");
        await using var reader = await command.ExecuteReaderAsync(cancellationToken);
        var isJournal = IsNamed(table, nameof(RuntimeDbContext.Journal));
        var columns = Enumerable.Range(0, reader.FieldCount).Select(reader.GetName)
            .Where(column => !isJournal || !IsNamed(column, PostgresModel.Position)).ToList();
        var quoted = string.Join(", ", columns.Select(column => $"\"{column}\""));
        return new(table, columns, RowsAsync(connection, $"SELECT {quoted} FROM \"{table}\" ORDER BY {order}", cancellationToken));
    }

    public bool Is(string table) => IsNamed(Table, table);

    /// <summary>Returns -1 if the table has no such column.</summary>
    public int IndexOf(string column) => Columns.ToList().FindIndex(name => IsNamed(name, column));

    private static bool IsNamed(string name, string other) => string.Equals(name, other, StringComparison.OrdinalIgnoreCase);

    private static async IAsyncEnumerable<object?[]> RowsAsync(
        DbConnection connection, string query, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await using var command = Command(connection, query);
        await using var reader = await command.ExecuteReaderAsync(cancellationToken);
        while (await reader.ReadAsync(cancellationToken))
            yield return [.. Enumerable.Range(0, reader.FieldCount).Select(column => reader.GetValue(column) switch
            {
                DBNull => null,
                int number => (long)number,
                var value => value,
            })];
    }

    private static DbCommand Command(DbConnection connection, string sql)
    {
        var command = connection.CreateCommand();
#pragma warning disable CA2100 // Names are the database's own.
        command.CommandText = sql;
#pragma warning restore CA2100
        return command;
    }
}
