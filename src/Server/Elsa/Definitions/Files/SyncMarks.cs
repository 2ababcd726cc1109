using Masterplan.Runtime.Json;
using Masterplan.Runtime.Store;

namespace Masterplan.Server.Elsa.Definitions.Files;

internal enum SyncMark
{
    Applied,
    Exported,
}

/// <summary>
/// Remembers the hash of each workflow's text when it was last applied, and last exported.
/// A version number in the file would make every edit change a second line.
/// </summary>
internal sealed class SyncMarks(ISharedStore store)
{
    private const string Put = """
        INSERT INTO Documents (Name, Json) VALUES (@p0, @p1)
        ON CONFLICT (Name) DO UPDATE SET Json=excluded.Json
        """;

    public Task<bool> HasAsync(SyncMark mark, string id, string text) => store.WriteAsync(session =>
    {
        var stored = session.Scalar("SELECT Json FROM Documents WHERE Name=@p0", NameOf(mark, id));
        return stored as string == HashOf(text);
    });

    public Task SetAsync(SyncMark mark, IReadOnlyList<(string Id, string Text)> texts) => store.WriteAsync(
        session => texts.Sum(one => session.Execute(Put, NameOf(mark, one.Id), HashOf(one.Text))));

    public Task ForgetAsync(string id) => store.WriteAsync(
        session => Enum.GetValues<SyncMark>().Sum(mark => session.Execute("DELETE FROM Documents WHERE Name=@p0", NameOf(mark, id))));

    private static string NameOf(SyncMark mark, string id) => $"workflow-files/{mark}/{id}";

    private static string HashOf(string text) =>
        RuntimeJson.Serialize(SHA256.HashData(Encoding.UTF8.GetBytes(text)));
}
