using Masterplan.Runtime.Activities.Http;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Json;
using Masterplan.Runtime.Store;

namespace Masterplan.Runtime.Runs;

/// <summary>Releases up to 0.7.0 stored an HTTP endpoint without <c>authorize</c> as open, in its triggers and bookmarks.</summary>
internal sealed class EndpointClosing(RuntimeStore store, WorkflowGraphs graphs, DefinitionChanges changes, ILogger<EndpointClosing> log)
{
    private const string Open = "\"authorize\":false";

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        foreach (var stored in await ListOpenAsync(cancellationToken))
        {
            if (!await MustCloseAsync(stored))
                continue;

            var closed = RuntimeJson.Deserialize<HttpEndpointStimulus>(stored.Payload)! with { Authorize = true };
            var update = $"UPDATE {stored.Table} SET Payload=@p1 WHERE Id=@p0";
            await store.WriteAsync(session => session.Execute(update, stored.Id, Values.JsonOf(closed)));
            changes.Note();
            log.LogWarning("The HTTP endpoint '{Path}' now needs a key, because it does not set 'authorize' to false.", closed.Path);
        }
    }

    private async Task<bool> MustCloseAsync(StoredEndpoint stored)
    {
        try
        {
            var graph = await graphs.GetAsync(stored.VersionId);
            var node = graph.FindByNodeId(stored.Step) ?? graph.FindById(stored.Step);
            return node?.Activity is HttpEndpoint { IsAlwaysClosed: true };
        }
        catch (RuntimeException)
        {
            // A version that cannot be read cannot run either. A later start may be able to read it.
            return false;
        }
    }

    private async Task<List<StoredEndpoint>> ListOpenAsync(CancellationToken cancellationToken)
    {
        await using var context = store.Read();
        var triggers =
            from trigger in context.Triggers
            where trigger.Name == HttpEndpoint.TypeName && trigger.Payload!.Contains(Open)
            select new StoredEndpoint("Triggers", trigger.Id, trigger.DefinitionVersionId, trigger.ActivityId, trigger.Payload!);
        var bookmarks =
            from bookmark in context.Bookmarks
            where bookmark.Name == HttpEndpoint.TypeName && bookmark.PayloadJson!.Contains(Open)
            join run in context.Instances on bookmark.InstanceId equals run.Id
            select new StoredEndpoint("Bookmarks", bookmark.Id, run.DefinitionVersionId, bookmark.ActivityNodeId, bookmark.PayloadJson!);
        return [.. await triggers.ToListAsync(cancellationToken), .. await bookmarks.ToListAsync(cancellationToken)];
    }

    private sealed record StoredEndpoint(string Table, string Id, string VersionId, string Step, string Payload);
}
