using Masterplan.Operations.Workflows;
using Masterplan.Runtime.Store;

namespace Masterplan.Server.Elsa.Definitions.Shipped;

/// <summary>
/// Keeps a document for each shipped workflow. In plain SQL and without a serializer, because `masterplan status` reads them all, and
/// either would take longer to start than the rest of that command.
/// </summary>
internal sealed class ShippedStates(ISharedStore store)
{
    public const string Prefix = "shipped/";

    public const string Upsert = "INSERT INTO Documents (Name, Json) VALUES (@p0, @p1) ON CONFLICT (Name) DO UPDATE SET Json=excluded.Json";

    public Task<ShippedRecords> ReadAsync() => store.WriteAsync(session =>
    {
        var rows = session.Rows($"SELECT Name, Json FROM Documents WHERE Name LIKE '{Prefix}%'",
            row => new[] { row.GetString(0)[Prefix.Length..], row.GetString(1) });
        var stored = session.Rows("SELECT DISTINCT DefinitionId FROM Definitions", row => row.GetString(0));
        return new ShippedRecords(rows.ToDictionary(row => row[0], row => Parse(row[1])), stored);
    });

    /// <summary>The newest first.</summary>
    public Task<List<StoredVersion>> VersionsAsync(string id) => store.WriteAsync(session => session.Rows(
        "SELECT Version, IsLatest, IsPublished, Json FROM Definitions WHERE DefinitionId=@p0 ORDER BY Version DESC",
        row => new StoredVersion(row.GetInt32(0), row.GetBoolean(1), row.GetBoolean(2), row.GetString(3)), id));

    public Task WriteAsync(IReadOnlyList<(string Id, ShippedState State)> states) =>
        store.WriteAsync(session => states.Sum(one => session.Execute(Upsert, Prefix + one.Id, Format(one.State))));

    public static string Format(ShippedState state) => new JsonObject
    {
        ["release"] = state.Release.ToString(),
        ["sources"] = string.Join(' ', state.Sources),
        ["fingerprint"] = state.Fingerprint,
        ["basis"] = state.Basis,
        ["isOffered"] = state.IsOffered,
    }.ToJsonString();

    private static ShippedState Parse(string json)
    {
        using var document = JsonDocument.Parse(json);
        var state = document.RootElement;
        string? Text(string name) => state.GetProperty(name).GetString();
        return new(new(Text("release")!), Text("sources")!.Split(' '), Text("fingerprint")!, Text("basis"),
            state.GetProperty("isOffered").GetBoolean());
    }
}

/// <param name="States">By the id of the workflow.</param>
/// <param name="Stored">The ids of all workflows in the database.</param>
internal sealed record ShippedRecords(Dictionary<string, ShippedState> States, List<string> Stored);
