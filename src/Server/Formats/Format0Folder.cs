using Masterplan.Operations.Setup;
using Masterplan.Runtime.Hosting.Copies;

namespace Masterplan.Server.Formats;

/// <summary>Imports the files of format 0 into the data folder's database, once.</summary>
internal sealed class Format0Folder(DataFolder folder, DatabaseReplacement database)
{
    /// <summary>The document's content is the length of the old audit log at the time of the import.</summary>
    private const string Imported = "format-0";

    /// <summary>0.1.0 ignored these files, and created a database beside them. It may be replaced unless somebody worked in it.</summary>
    private const string CountOwnWork = """
        SELECT (SELECT count(*) FROM Clusters) + (SELECT count(*) FROM Ledger) + (SELECT count(*) FROM Changes)
          + (SELECT count(*) FROM Secrets WHERE Name LIKE 'clusters/%') + (SELECT count(*) FROM Definitions WHERE Version > 1)
        """;

    private const string ReadAudit = """
        SELECT json_group_array(Json) FROM (SELECT Json FROM Audit
          WHERE Id NOT IN (SELECT Intent FROM Audit WHERE Intent IS NOT NULL) ORDER BY Id)
        """;

    private readonly Format0Files _files = new(folder);

    /// <summary>Returns a message for the user, if there is one.</summary>
    public async Task<string?> ImportAsync(Format0Rows rows, TableRows auditLine, CancellationToken cancellationToken)
    {
        if (await DocumentAsync(Imported, cancellationToken) is { } auditBytes)
            return ChangedSince(auditBytes);
        await database.BeginAsync(cancellationToken);
        if (await DocumentAsync(Imported, cancellationToken) is not null)
            return null;
        var names = string.Join(", ", _files.Found);
        if (await database.ExecuteAsync(CountOwnWork, cancellationToken) is not 0L)
            return $"'{folder.Root}' also has data of format 0 ({names}), which was not imported because masterplan.db is in use. "
                + "Move these files to a folder of their own, and open it with --data.";
        var tables = _files.ReadAsync(cancellationToken).Concat(await KeptAsync(cancellationToken)).Append(auditLine);
        await database.CommitAsync(Format0Rows.Schema, rows.ConvertAsync(tables, cancellationToken), moveAway: null, cancellationToken);
        return $"The data of format 0 in '{folder.Root}' was imported into masterplan.db. The originals stay: {names}.";
    }

    private string? ChangedSince(string auditBytes) => _files.AuditBytes > long.Parse(auditBytes, CultureInfo.InvariantCulture)
        ? $"An earlier release has worked on the files of format 0 in '{folder.Root}' after their import. These changes are not in "
            + "masterplan.db. Move masterplan.db away to import the files again, or move the files away."
        : null;

    /// <summary>The accounts and the audit log of the database that is replaced.</summary>
    private async Task<IAsyncEnumerable<TableRows>> KeptAsync(CancellationToken cancellationToken)
    {
        var accounts = await DocumentAsync(Format0Rows.AccessDocument, cancellationToken) ?? "{}";
        var lines = JsonSerializer.Deserialize<string[]>((string)(await database.ExecuteAsync(ReadAudit, cancellationToken))!)!;
        object?[][] documents = [[Format0Rows.AccessDocument, accounts], [Imported, $"{_files.AuditBytes}"]];
        TableRows[] tables =
        [
            new(Format0Rows.Documents, ["Name", "Json"], documents.ToAsyncEnumerable()),
            new(Format0Rows.Audit, ["Json"], lines.Select(object?[] (line) => [line]).ToAsyncEnumerable()),
        ];
        return tables.ToAsyncEnumerable();
    }

    private async Task<string?> DocumentAsync(string name, CancellationToken cancellationToken) =>
        await database.ExecuteAsync($"SELECT Json FROM Documents WHERE Name = '{name}'", cancellationToken) as string;
}
