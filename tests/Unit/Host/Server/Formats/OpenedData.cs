using System.Data.Common;
using Masterplan.Host.Tests.Server.Exports;
using Masterplan.Operations.Setup;
using Masterplan.Releases;
using Masterplan.Server.Composition;
using Masterplan.Server.Exports;
using Masterplan.Server.Formats;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;

namespace Masterplan.Host.Tests.Server.Formats;

/// <summary>A data folder or a PostgreSQL database, opened as every command opens it.</summary>
internal sealed record OpenedData(string Data, string Keys, string? Postgres = null)
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public static OpenedData Of(DataSet set, string? postgres = null) => new(set.Data, set.Keys, postgres);

    public static async Task<List<string>> QueryAsync(DbConnection connection, string sql)
    {
        await using (connection)
        {
            await connection.OpenAsync(Token);
            await using var command = connection.CreateCommand();
#pragma warning disable CA2100 // Tests' own texts.
            command.CommandText = sql;
#pragma warning restore CA2100
            await using var reader = await command.ExecuteReaderAsync(Token);
            var rows = new List<string>();
            while (await reader.ReadAsync(Token))
                rows.Add(string.Join(' ', Enumerable.Range(0, reader.FieldCount).Select(reader.GetValue)));
            await reader.NextResultAsync(Token);
            return rows;
        }
    }

    public static Task<List<string>> QueryFileAsync(string path, string sql) =>
        QueryAsync(new SqliteConnection($"Data Source={path};Pooling=false"), sql);

    /// <summary>Does not migrate.</summary>
    public Task<List<string>> QueryAsync(string sql) => Postgres is null
        ? QueryFileAsync(Path.Combine(Data, "masterplan.db"), sql)
        : QueryAsync(new NpgsqlConnection($"{Postgres};Pooling=false"), sql);

    public async Task<ServiceProvider> ServicesAsync()
    {
        UseKeys();
        var (folder, settings) = (new DataFolder(Data), new StoreSettings(Postgres, null));
        var services = new ServiceCollection().AddStores(folder, settings).BuildServiceProvider();
        try
        {
            await StoredData.OpenAsync(services, folder, settings, Token);
            return services;
        }
        catch
        {
            await services.DisposeAsync();
            throw;
        }
    }

    public async Task OpenAsync() => await (await ServicesAsync()).DisposeAsync();

    public async Task ImportAsync(string export)
    {
        await using var place = await PlaceAsync();
        await new DataImport(place).ReadAsync(new(export), () => DataSet.Passphrase, Token);
    }

    /// <summary>Every row, with the secrets decrypted.</summary>
    public async Task<IReadOnlyDictionary<string, IReadOnlyList<string>>> ContentAsync()
    {
        await using var place = await PlaceAsync();
        return await Content.OfAsync(place);
    }

    private Task<DataPlace> PlaceAsync()
    {
        UseKeys();
        return DataPlace.OpenAsync(new(Data), new(Postgres, null), Token);
    }

    private void UseKeys() => Settings.Use(new Dictionary<string, string?> { ["MASTERPLAN_KEYS"] = Keys });
}
