using Masterplan.Runtime.Activities.Http;
using Masterplan.Runtime.Json;
using Masterplan.Runtime.Store;

namespace Masterplan.Runtime.Execution.Triggers;

internal sealed class HttpWaits(RuntimeStore store) : IHttpWaits
{
    public async Task<IReadOnlyList<HttpStart>> StartsAsync(CancellationToken cancellationToken = default)
    {
        await using var context = store.Read();
        var triggers = await context.Triggers.AsNoTracking().Where(trigger => trigger.Name == HttpEndpoint.TypeName)
            .OrderBy(trigger => trigger.DefinitionId).ToListAsync(cancellationToken);
        return triggers.ConvertAll(trigger => new HttpStart(
            trigger.DefinitionId, trigger.DefinitionVersionId, trigger.ActivityId,
            RuntimeJson.Deserialize<HttpEndpointStimulus>(trigger.Payload!)!)
        {
            Version = trigger.Version,
        });
    }

    public async Task<IReadOnlyList<HttpWait>> WaitsAsync(
        string? instanceId = null, string? correlationId = null, CancellationToken cancellationToken = default)
    {
        await using var context = store.Read();
        // A constant, so that the database uses the index for these bookmarks only.
        var bookmarks = context.Bookmarks.AsNoTracking().Where(bookmark => bookmark.Name == "Elsa.HttpEndpoint");
        if (instanceId is not null)
            bookmarks = bookmarks.Where(bookmark => bookmark.InstanceId == instanceId);
        if (correlationId is not null)
            bookmarks = bookmarks.Where(bookmark => context.Instances.Any(
                instance => instance.Id == bookmark.InstanceId && instance.CorrelationId == correlationId));
        var waits = await bookmarks.GroupBy(bookmark => new { bookmark.Hash, bookmark.PayloadJson })
            .Select(
                group => new
                {
                    Payload = group.Key.PayloadJson, Bookmark = group.Min(bookmark => bookmark.Id),
                    Instance = group.Min(bookmark => bookmark.InstanceId), Runs = group.Count(),
                })
            .ToListAsync(cancellationToken);
        return waits.ConvertAll(
            wait => new HttpWait(wait.Bookmark!, wait.Instance!, wait.Runs, RuntimeJson.Deserialize<HttpEndpointStimulus>(wait.Payload!)!));
    }
}

public sealed record HttpStart(string DefinitionId, string VersionId, string ActivityId, HttpEndpointStimulus Endpoint)
{
    public int Version { get; init; }
}

public sealed record HttpWait(string BookmarkId, string InstanceId, int Runs, HttpEndpointStimulus Endpoint);

public interface IHttpWaits
{
    Task<IReadOnlyList<HttpStart>> StartsAsync(CancellationToken cancellationToken = default);

    /// <summary>Groups runs that wait at the same endpoint.</summary>
    Task<IReadOnlyList<HttpWait>> WaitsAsync(
        string? instanceId = null, string? correlationId = null, CancellationToken cancellationToken = default);
}
