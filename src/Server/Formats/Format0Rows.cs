using System.Runtime.CompilerServices;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Records.Migrations;
using Masterplan.Operations.Access;
using Masterplan.Runtime.Hosting.Copies;
using Masterplan.Runtime.Json;
using Microsoft.AspNetCore.DataProtection;

namespace Masterplan.Server.Formats;

/// <summary>Turns the rows of format 0 into rows of <see cref="Schema"/>. Secrets are encrypted before and after.</summary>
internal sealed class Format0Rows(IDataProtector protector)
{
    /// <summary>It stays as it is: the migration scripts lead on from here.</summary>
    public const int Schema = 2;

    public const string Secrets = "Secrets";
    public const string Documents = "Documents";
    public const string Audit = "Audit";
    public const string AccessDocument = "access";
    private const string OneEncryptionKey = "/encryption-key";

    private readonly Dictionary<string, string> _documents = new(StringComparer.Ordinal);
    private long _auditLines;
    private string _auditHash = "";

    public static IReadOnlyList<string> RunTables { get; } =
        ["ActivityExecutions", "Bookmarks", "Definitions", "Incidents", "InstanceParts", "Instances", "Journal", "Triggers", "WorkItems"];

    public static IReadOnlyList<string> ClusterTables { get; } =
        ["ArtifactPins", "Backups", "Changes", "Clusters", "DisruptionLocks", "Ledger", "Nodes"];

    /// <summary>Lines of the audit log and accounts may come in several tables. Of two accounts with one name, the first stays.</summary>
    public async IAsyncEnumerable<TableRows> ConvertAsync(
        IAsyncEnumerable<TableRows> tables, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await foreach (var table in tables.WithCancellation(cancellationToken))
            if (table.Is(Documents))
                await CollectDocumentsAsync(table, cancellationToken);
            else
                yield return Convert(table);
        if (_auditLines > 0)
            _documents[AuditLog.Last] = _auditHash;
        yield return new(Documents, ["Name", "Json"], _documents.Select(RowOf).ToAsyncEnumerable());

        static object?[] RowOf(KeyValuePair<string, string> document) => [document.Key, document.Value];
    }

    private TableRows Convert(TableRows table)
    {
        if (table.Is("Instances"))
            return With(table, "Interruptions", _ => 0L);
        // No activity of format 0 set it.
        if (table.Is("Bookmarks"))
            return Without(table, "Metadata");
        if (table.Is("Clusters"))
            return WithDefaults(table);
        if (table.Is(Secrets))
            return WithListsOfKeys(table);
        if (table.Is(Audit))
            return WithHashes(table);
        return table;
    }

    private static TableRows With(TableRows table, string column, Func<object?[], object?> value) =>
        new(table.Table, [.. table.Columns, column], table.Rows.Select(object?[] (row) => [.. row, value(row)]));

    private static TableRows Without(TableRows table, string column)
    {
        var index = table.IndexOf(column);
        return new(table.Table, AllBut(table.Columns), table.Rows.Select(AllBut));

        T[] AllBut<T>(IReadOnlyList<T> values) => [.. values.Where((_, place) => place != index)];
    }

    private static TableRows WithDefaults(TableRows table)
    {
        var (name, spec) = (table.IndexOf("Name"), table.IndexOf("SpecYaml"));
        return new(table.Table, [.. table.Columns, "Resolved"], table.Rows.Select(Migrated));

        object?[] Migrated(object?[] row)
        {
            var (yaml, resolved) = Format0Specs.Migrate((string)row[spec]!, (string)row[name]!);
            row[spec] = yaml;
            return [.. row, resolved];
        }
    }

    private TableRows WithListsOfKeys(TableRows table)
    {
        var (name, content) = (table.IndexOf("Name"), table.IndexOf("Content"));
        return new(Secrets, ["Name", "Content"], table.Rows.Select(row => SecretOf((string)row[name]!, (byte[])row[content]!)));
    }

    private object?[] SecretOf(string name, byte[] content)
    {
        if (!name.EndsWith(OneEncryptionKey, StringComparison.Ordinal))
            return [name, content];
        // The API servers of format 0 know their only key as key1.
        EncryptionKey[] keys = [new("key1", JsonSerializer.Deserialize<string>(Decrypt(name, content))!)];
        return [$"{name}s", protector.Protect(JsonSerializer.SerializeToUtf8Bytes(keys))];
    }

    private byte[] Decrypt(string name, byte[] content)
    {
        try
        {
            return protector.Unprotect(content);
        }
        catch (CryptographicException exception)
        {
            throw new SecretException($"The data of format 0 was not imported, because the secret '{name}' could not be decrypted. "
                + $"{exception.Message} Set MASTERPLAN_KEYS to the key ring that belongs to this data.", exception);
        }
    }

    private TableRows WithHashes(TableRows table)
    {
        var json = table.IndexOf("Json");
        return new(Audit, ["Id", "Cluster", "Json", "Hash"], table.Rows.Select(row => NextLine((string)row[json]!)));
    }

    private object?[] NextLine(string json)
    {
        _auditHash = AuditLog.HashOf(_auditHash, intent: null, json);
        return [++_auditLines, RuntimeJson.Deserialize<AuditEntry>(json)!.Cluster, json, _auditHash];
    }

    private async Task CollectDocumentsAsync(TableRows table, CancellationToken cancellationToken)
    {
        var (nameColumn, jsonColumn) = (table.IndexOf("Name"), table.IndexOf("Json"));
        await foreach (var row in table.Rows.WithCancellation(cancellationToken))
        {
            var (name, json) = ((string)row[nameColumn]!, (string)row[jsonColumn]!);
            _documents[name] = name == AccessDocument ? WithAccounts(_documents.GetValueOrDefault(name, "{}"), json) : json;
        }
    }

    private static string WithAccounts(string known, string further)
    {
        var (first, second) = (RuntimeJson.Deserialize<AccessList>(known)!, RuntimeJson.Deserialize<AccessList>(further)!);
        return RuntimeJson.Serialize(second with
        {
            Users = [.. first.Users.UnionBy(second.Users, user => user.Name, StringComparer.OrdinalIgnoreCase)],
            Keys = [.. first.Keys.UnionBy(second.Keys, key => key.Name, StringComparer.OrdinalIgnoreCase)],
        });
    }
}
