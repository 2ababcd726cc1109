using Masterplan.Activities.Clusters.Records;
using Masterplan.Operations.Access;
using Masterplan.Operations.Setup;
using Masterplan.Runtime.Hosting.Copies;
using Masterplan.Runtime.Store.Engines.Postgres;
using Masterplan.Server.Composition;
using Masterplan.Server.Formats;
using Microsoft.AspNetCore.DataProtection;

namespace Masterplan.Server.Exports;

/// <summary>Secrets are read and written in plain text, because each database encrypts them with its own machine's key ring.</summary>
internal sealed class DataPlace(ServiceProvider services, DatabaseCopy database, IDataProtector protector) : IAsyncDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(15);

    /// <summary>A refused command leaves these rows in a new database. An import replaces them.</summary>
    private static readonly Dictionary<string, string> Unused = new(StringComparer.OrdinalIgnoreCase)
    {
        // A longer log is the history of a host that has been in use.
        ["Audit"] = "Id <= 50",
        ["Secrets"] = $"Name = '{AuditKey.Name}'",
        ["Triggers"] = "TRUE",
        ["Definitions"] = "Version = 1 AND 'shipped/' || DefinitionId IN (SELECT Name FROM Documents)",
        ["Documents"] = $"Name = '{AuditLog.Last}' OR Name LIKE 'shipped/%'",
    };

    public string Name => database.Name;

    public int Schema => database.Schema;

    public AuditLog Audit => services.GetRequiredService<AuditLog>();

    public static async Task<DataPlace> OpenAsync(DataFolder folder, StoreSettings settings, CancellationToken cancellationToken)
    {
        if (settings.Postgres is { } postgres)
            await PostgresAccess.WaitAsync(postgres, Patience, Console.Error.WriteLine, TimeProvider.System, cancellationToken);
        var services = new ServiceCollection().AddStores(folder, settings).BuildServiceProvider();
        try
        {
            await StoredData.OpenAsync(services, folder, settings, cancellationToken);
            return new(services, await DatabaseCopy.OpenAsync(services, cancellationToken), services.GetRequiredService<IDataProtector>());
        }
        catch
        {
            await services.DisposeAsync();
            throw;
        }
    }

    public Task<IReadOnlyList<string>> HeldAsync(CancellationToken cancellationToken) => database.HeldAsync(cancellationToken);

    public async Task RefuseEmptyAsync(CancellationToken cancellationToken)
    {
        if (await HeldAsync(cancellationToken) is { Count: 0 })
            throw new DataFolderException($"'{Name}' holds nothing of Masterplan's. Name another folder with --data.");
    }

    public async Task<(long RunsUnderWay, IAsyncEnumerable<TableRows> Tables)> SnapshotAsync(CancellationToken cancellationToken)
    {
        await RefuseEmptyAsync(cancellationToken);
        var underWay = await database.BeginSnapshotAsync(cancellationToken);
        return (underWay, database.ReadAsync(cancellationToken).Select(table => WithSecrets(table, Unprotect)));
    }

    /// <summary>Tables of an earlier version are migrated on their way.</summary>
    public async Task<long> FillAsync(int schema, IAsyncEnumerable<TableRows> tables, CancellationToken cancellationToken)
    {
        var content = tables.Select(table => WithSecrets(table, (secret, _) => protector.Protect(secret)));
        if (schema == 0)
            (schema, content) = (Format0Rows.Schema, new Format0Rows(protector).ConvertAsync(content, cancellationToken));
        if (schema < Schema)
            content = database.MigrateAsync(schema, content, cancellationToken);
        var (rows, held) = await database.FillAsync(content, Unused, cancellationToken);
        return held.Count == 0 ? rows : throw Full(held);
    }

    public async Task RefuseFullAsync(CancellationToken cancellationToken)
    {
        if (await database.HeldAsync(Unused, cancellationToken) is { Count: > 0 } held)
            throw Full(held);
    }

    public Exception Explain(DbException error) => database.Explain(error);

    public async ValueTask DisposeAsync()
    {
        await database.DisposeAsync();
        await services.DisposeAsync();
    }

    private DataFolderException Full(IReadOnlyList<string> held) =>
        new($"'{Name}' is not empty: it holds {string.Join(", ", held)}. Nothing was changed. Use an empty one.");

    private static TableRows WithSecrets(TableRows table, Func<byte[], object?[], byte[]> convert)
    {
        return table.Is(nameof(ClusterDatabase.Secrets)) ? table with { Rows = table.Rows.Select(Converted) } : table;

        object?[] Converted(object?[] row) => [.. row.Select(value => value is byte[] content ? convert(content, row) : value)];
    }

    private byte[] Unprotect(byte[] content, object?[] row)
    {
        try
        {
            return protector.Unprotect(content);
        }
        catch (CryptographicException exception)
        {
            throw new SecretException($"The secret '{row.OfType<string>().First()}' could not be decrypted: {exception.Message} "
                + "This machine's key ring (MASTERPLAN_KEYS) is missing, or is not the one that belongs to this database.", exception);
        }
    }
}
