using System.Runtime.CompilerServices;
using Masterplan.Runtime.Hosting.Copies;

namespace Masterplan.Server.Formats;

/// <summary>Imports the PostgreSQL tables of format 0. They move to a schema of their own, because the new ones have their names.</summary>
internal sealed class Format0Postgres(DatabaseReplacement database)
{
    /// <summary>Format 0 has a table of migrations for runs and one for clusters. Later formats have a version in a comment.</summary>
    private const string IsFormat0 = """
        SELECT count(*) FILTER (WHERE relname IN ('runtime_migrations', 'cluster_migrations')) > 0
          AND count(*) FILTER (WHERE relname = 'instances' AND obj_description(oid, 'pg_class') IS NOT NULL) = 0
        FROM pg_class WHERE relname IN ('runtime_migrations', 'cluster_migrations', 'instances') AND pg_table_is_visible(oid)
        """;

    /// <summary>Returns a message for the user, if there is one.</summary>
    public async Task<string?> ImportAsync(Format0Rows rows, TableRows auditLine, CancellationToken cancellationToken)
    {
        if (await database.ExecuteAsync(IsFormat0, cancellationToken) is false)
            return null;
        await database.BeginAsync(cancellationToken);
        if (await database.ExecuteAsync(IsFormat0, cancellationToken) is false)
            return null;
        var schema = (string)(await database.ExecuteAsync("SELECT quote_ident(current_schema() || '_format0')", cancellationToken))!;
        var tables = await ExistingAsync(cancellationToken);
        await database.ExecuteAsync($"LOCK TABLE {string.Join(", ", tables.Select(Quoted))} IN EXCLUSIVE MODE", cancellationToken);
        var content = rows.ConvertAsync(ReadAsync(tables, cancellationToken).Append(auditLine), cancellationToken);
        await database.CommitAsync(Format0Rows.Schema, content, MoveTo(schema, tables), cancellationToken);
        return $"The tables of format 0 in '{database.Name}' were imported. The originals stay in the schema {schema}.";
    }

    /// <summary>Commands such as <c>users</c> created only the tables of clusters.</summary>
    private async Task<List<string>> ExistingAsync(CancellationToken cancellationToken)
    {
#pragma warning disable CA1308 // The tables of runs have names in lower case.
        string[] all =
        [
            .. Format0Rows.RunTables.Select(table => table.ToLowerInvariant()), .. Format0Rows.ClusterTables,
            Format0Rows.Secrets, Format0Rows.Documents, Format0Rows.Audit, "runtime_migrations", "cluster_migrations",
        ];
#pragma warning restore CA1308
        var existing = new List<string>();
        foreach (var table in all)
            if (await database.ExecuteAsync($"SELECT to_regclass('{Quoted(table)}') IS NOT NULL", cancellationToken) is true)
                existing.Add(table);
        return existing;
    }

    private async IAsyncEnumerable<TableRows> ReadAsync(List<string> tables, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        // The first column is the key, or its first part.
        foreach (var table in tables.Where(table => !table.EndsWith("_migrations", StringComparison.Ordinal)))
            yield return await database.ReadAsync(table, table == "journal" ? "position" : "1", cancellationToken);
    }

    private static string MoveTo(string schema, List<string> tables)
    {
        List<string> statements = [$"CREATE SCHEMA {schema}"];
        statements.AddRange(tables.Select(table => $"ALTER TABLE {Quoted(table)} SET SCHEMA {schema}"));
        if (tables.Contains("instances"))
            statements.AddRange(
                $"ALTER SEQUENCE journal_lines SET SCHEMA {schema}",
                $"ALTER SEQUENCE definition_changes SET SCHEMA {schema}",
                $"ALTER FUNCTION json_number SET SCHEMA {schema}");
        return string.Join(";\n", statements);
    }

    private static string Quoted(string table) => $"\"{table}\"";
}
