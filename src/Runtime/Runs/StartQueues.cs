using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Store;

namespace Masterplan.Runtime.Runs;

/// <summary>The queues in which the runs of singletons wait for their turn.</summary>
public interface IStartQueues
{
    /// <summary>Whether a new run of this version would wait behind an active one.</summary>
    Task<bool> HasQueueAsync(string versionId, string? correlationId);

    /// <summary>A sentence about the runs that are ahead of this one. Null unless it waits in a queue.</summary>
    Task<string?> DescribeWaitAsync(string instanceId, CancellationToken cancellationToken);
}

internal sealed class StartQueues(RuntimeStore store, WorkflowGraphs graphs) : IStartQueues
{
    public async Task<bool> HasQueueAsync(string versionId, string? correlationId) =>
        StartQueue.Applies((await graphs.GetAsync(versionId)).Workflow.Activation, correlationId);

    public async Task<string?> DescribeWaitAsync(string instanceId, CancellationToken cancellationToken)
    {
        await using var context = store.Read();
        var bookmarks = await store.Queries.Bookmarks(context, instanceId).ToListAsync(cancellationToken);
        if (bookmarks is not [{ Name: StartQueue.BookmarkName, Hash: var workflow }])
            return null;

        var ahead = await store.WriteAsync(session => StartQueue.Ahead(session, workflow, instanceId));
        if (ahead is not [var active, ..])
            return null;

        var place = $"Run '{instanceId}' is number {ahead.Count} in the queue behind run '{active}'.";
        var isHeldUp = await store.Queries.Instance(context, active) is { } run
            && (run.IsPaused || run.IncidentCount > 0 || await store.Queries.IsHeldUp(context, active));
        return isHeldUp ? $"{place} That run is suspended or paused, and needs attention." : place;
    }
}
