using Masterplan.Activities.Certificates.KeyRings;
using Masterplan.Operations.Access;
using Masterplan.Operations.Setup;
using Masterplan.Runtime.Hosting.Copies;
using Masterplan.Runtime.Json;
using Masterplan.Runtime.Store;

namespace Masterplan.Server.Formats;

internal static class StoredData
{
    /// <summary>Opens the database in the current format. It is created, migrated, or filled with the data of format 0.</summary>
    public static async Task OpenAsync(
        IServiceProvider services, DataFolder folder, StoreSettings settings, CancellationToken cancellationToken)
    {
        var store = services.GetRequiredService<ISharedStore>();
        if (settings.IsShared)
        {
            await ImportAsync(services, database => new Format0Postgres(database).ImportAsync, cancellationToken);
            store.Open();
            return;
        }

        folder.RefuseOtherRelease();
        store.Open();
        if (new Format0Files(folder).Found.Count > 0)
            await ImportAsync(services, database => new Format0Folder(folder, database).ImportAsync, cancellationToken);
    }

    private static async Task ImportAsync(IServiceProvider services, Func<DatabaseReplacement, Import> import, CancellationToken token)
    {
        var rows = new Format0Rows(services.GetRequiredService<KeyRingCheck>().Folder.WithoutDatabase);
        object?[][] line = [[RuntimeJson.Serialize(services.GetRequiredService<AuditLog>().Command("import the data of format 0"))]];
        try
        {
            await using var database = await DatabaseReplacement.ConnectAsync(services, token);
            if (await import(database)(rows, new(Format0Rows.Audit, ["Json"], line.ToAsyncEnumerable()), token) is { } message)
                await Console.Error.WriteLineAsync($"masterplan: {message}", CancellationToken.None);
        }
        catch (DbException exception)
        {
            throw DatabaseReplacement.Explain(services, exception);
        }
    }

    private delegate Task<string?> Import(Format0Rows rows, TableRows auditLine, CancellationToken cancellationToken);
}
