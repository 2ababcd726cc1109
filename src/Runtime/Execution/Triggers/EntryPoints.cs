using Masterplan.Runtime.Activities.Http;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Json;
using Masterplan.Runtime.Store;

namespace Masterplan.Runtime.Execution.Triggers;

/// <summary>The places at which a caller enters a workflow. A host reads them to decide who may enter there.</summary>
public interface IEntryPoints
{
    /// <summary>Empty if the activity is no trigger of that published version.</summary>
    Task<IReadOnlyList<EntryPoint>> TriggersAsync(string versionId, string activityId, CancellationToken cancellationToken = default);

    /// <summary>Null if the bookmark does not exist.</summary>
    Task<string?> BookmarkNameAsync(string bookmarkId, CancellationToken cancellationToken = default);

    /// <summary>The run that waits at a bookmark. Null if the bookmark does not exist.</summary>
    Task<string?> BookmarkRunAsync(string bookmarkId, CancellationToken cancellationToken = default);

    /// <summary>The runs that wait for an event. If none does, those that would keep it because of its correlation id.</summary>
    Task<IReadOnlyList<string>> RecipientsAsync(string eventName, string? correlationId, CancellationToken cancellationToken = default);
}

/// <summary>The endpoint is null for schedules and events.</summary>
public sealed record EntryPoint(HttpEndpointStimulus? Endpoint);

internal sealed class EntryPoints(RuntimeStore store) : IEntryPoints
{
    public async Task<IReadOnlyList<EntryPoint>> TriggersAsync(
        string versionId, string activityId, CancellationToken cancellationToken = default)
    {
        await using var context = store.Read();
        var triggers = await context.Triggers.AsNoTracking()
            .Where(trigger => trigger.DefinitionVersionId == versionId && trigger.ActivityId == activityId).ToListAsync(cancellationToken);
        return triggers.ConvertAll(trigger =>
            new EntryPoint(trigger.Name == HttpEndpoint.TypeName ? RuntimeJson.Deserialize<HttpEndpointStimulus>(trigger.Payload!) : null));
    }

    public async Task<string?> BookmarkNameAsync(string bookmarkId, CancellationToken cancellationToken = default)
    {
        await using var context = store.Read();
        return await context.Bookmarks.Where(bookmark => bookmark.Id == bookmarkId).Select(bookmark => bookmark.Name)
            .FirstOrDefaultAsync(cancellationToken);
    }

    public async Task<string?> BookmarkRunAsync(string bookmarkId, CancellationToken cancellationToken = default)
    {
        await using var context = store.Read();
        return await context.Bookmarks.Where(bookmark => bookmark.Id == bookmarkId).Select(bookmark => bookmark.InstanceId)
            .FirstOrDefaultAsync(cancellationToken);
    }

    public async Task<IReadOnlyList<string>> RecipientsAsync(
        string eventName, string? correlationId, CancellationToken cancellationToken = default)
    {
        await using var context = store.Read();
        var hash = EventPublication.HashOf(eventName);
        var isAddressed = !string.IsNullOrEmpty(correlationId);
        var runs = context.Instances.Where(run => run.Status == WorkflowStatus.Running);
        if (isAddressed)
            runs = runs.Where(run => run.CorrelationId == correlationId);

        var waits = context.Bookmarks.Where(bookmark => bookmark.Name == EventStimulus.BookmarkName && bookmark.Hash == hash);
        var waiting = await waits.Join(runs, bookmark => bookmark.InstanceId, run => run.Id, (_, run) => run.Id)
            .Distinct()
            .ToListAsync(cancellationToken);
        if (waiting.Count > 0 || !isAddressed)
            return waiting;
        return await runs.Select(run => run.Id).ToListAsync(cancellationToken);
    }
}
