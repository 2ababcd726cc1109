using Npgsql;
using NpgsqlTypes;

namespace Masterplan.Runtime.Store.Engines.Postgres;

/// <summary>
/// Npgsql parses statements with numbered parameters only once. Typed parameters, even for nulls, let the server reuse its prepared
/// statement.
/// </summary>
internal sealed partial class NumberedStatement(string sql)
{
    private readonly string _numbered = Named().Replace(
        sql, match => $"${int.Parse(match.Groups[1].Value, CultureInfo.InvariantCulture) + 1}");
    private NpgsqlDbType?[] _types = [];
    private string _text = "";

    public void Fill(DbBatchCommand command, object[] values)
    {
        UpdateTypes(values);
        command.CommandText = _text;
        for (var i = 0; i < values.Length; i++)
            command.Parameters.Add(new NpgsqlParameter { Value = values[i], NpgsqlDbType = _types[i] ?? NpgsqlDbType.Unknown });
    }

    /// <summary>
    /// When a parameter first gets a value, its type becomes known. The changed comment makes Npgsql prepare the statement again.
    /// </summary>
    private void UpdateTypes(object[] values)
    {
        if (_text.Length > 0 && !values.Where((value, i) => _types[i] is null && value is not DBNull).Any())
            return;
        _types = [.. values.Select((value, i) => _types.ElementAtOrDefault(i) ?? TypeOf(value))];
        _text = $"{_numbered} -- {_types.Count(type => type is not null)}";
    }

    private static NpgsqlDbType? TypeOf(object value) => value switch
    {
        string => NpgsqlDbType.Text,
        int => NpgsqlDbType.Integer,
        long => NpgsqlDbType.Bigint,
        bool => NpgsqlDbType.Boolean,
        DBNull => null,
        _ => throw new ArgumentException($"A statement has no parameters of {value.GetType()}.", nameof(value)),
    };

    [GeneratedRegex("@p([0-9]+)")]
    private static partial Regex Named();
}
