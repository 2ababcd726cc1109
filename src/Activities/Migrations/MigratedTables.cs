using System.Data.Common;

namespace Masterplan.Activities.Migrations;

/// <summary>A migration uses plain SQL, because the model describes the newest tables. Parameters are @p0, @p1 and so on.</summary>
internal sealed class MigratedTables(DbConnection connection)
{
    /// <summary>Reads all rows first, so the caller may change them.</summary>
    public List<T> Read<T>(string query, Func<DbDataReader, T> read)
    {
        using var command = Command(query, []);
        using var reader = command.ExecuteReader();
        var rows = new List<T>();
        while (reader.Read())
            rows.Add(read(reader));
        return rows;
    }

    public int Execute(string statement, params object[] values)
    {
        using var command = Command(statement, values);
        return command.ExecuteNonQuery();
    }

    private DbCommand Command(string sql, object[] values)
    {
        var command = connection.CreateCommand();
#pragma warning disable CA2100 // Texts of this program.
        command.CommandText = sql;
#pragma warning restore CA2100
        foreach (var (index, value) in values.Index())
        {
            var parameter = command.CreateParameter();
            (parameter.ParameterName, parameter.Value) = ($"@p{index}", value);
            command.Parameters.Add(parameter);
        }

        return command;
    }
}
