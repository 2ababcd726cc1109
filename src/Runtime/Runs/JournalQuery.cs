using Masterplan.Runtime.Store;
using Masterplan.Runtime.Store.Engines;

namespace Masterplan.Runtime.Runs;

/// <summary>Runs after each checkpoint of a run that somebody follows. EF Core cannot compile plain SQL, so it is left out.</summary>
internal static class JournalQuery
{
    public static async Task<IReadOnlyList<JournalLine>> ReadAsync(
        RuntimeDbContext context, StoreEngine engine, string root, long after, int take, CancellationToken cancellationToken)
    {
        await context.Database.OpenConnectionAsync(cancellationToken);
        await using var command = context.Database.GetDbConnection().CreateCommand();
#pragma warning disable CA2100 // A constant of the engine.
        command.CommandText = engine.JournalLines;
#pragma warning restore CA2100
        Bind(command, "@root", root);
        Bind(command, "@after", after);
        Bind(command, "@take", take);

        await using var rows = await command.ExecuteReaderAsync(cancellationToken);
        var lines = new List<JournalLine>();
        while (await rows.ReadAsync(cancellationToken))
            lines.Add(LineOf(rows));
        return lines;
    }

    private static void Bind(DbCommand command, string name, object value)
    {
        var parameter = command.CreateParameter();
        parameter.ParameterName = name;
        parameter.Value = value;
        command.Parameters.Add(parameter);
    }

    private static JournalLine LineOf(DbDataReader row) => new(
        Position: row.GetInt64(0),
        InstanceId: row.GetString(1),
        EventName: row.GetString(2),
        Message: row[3] as string,
        ActivityInstanceId: row.GetString(4),
        ActivityId: row.GetString(5),
        ActivityType: row.GetString(6),
        DisplayName: row[7] as string ?? row.GetString(5),
        Timestamp: new DateTimeOffset(row.GetInt64(8), TimeSpan.Zero),
        Payload: row[9] as string);
}
