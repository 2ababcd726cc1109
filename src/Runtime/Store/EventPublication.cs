using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Json;

namespace Masterplan.Runtime.Store;

internal static class EventPublication
{
    private const string Waiting = """
        SELECT b.Id, b.InstanceId FROM Bookmarks b JOIN Instances i ON i.Id=b.InstanceId
        WHERE b.Name=@p0 AND b.Hash=@p1 AND (CAST(@p2 AS TEXT) IS NULL OR i.CorrelationId=@p2) AND (CAST(@p3 AS TEXT) IS NULL OR i.Id=@p3)
        """;

    private const string Starting = "SELECT Id, DefinitionId, DefinitionVersionId, Version, ActivityId, Activation FROM Triggers WHERE "
        + "Name=@p0 AND Hash=@p1 ORDER BY DefinitionId, ActivityId";

    /// <summary>With an instance id, the event is for that run only.</summary>
    public static PublishedEvent Of(string eventName, object? payload, string? correlationId, string? instanceId = null) => new(
        eventName,
        string.IsNullOrEmpty(correlationId) ? null : correlationId,
        instanceId,
        RuntimeJson.Serialize(new Dictionary<string, object?> { [EventStimulus.InputKey] = payload }));

    public static string HashOf(string eventName) => Bookmark.HashOf(EventStimulus.BookmarkName, new EventStimulus(eventName));

    public static EventOutcome Publish(WriteSession session, PublishedEvent published, DateTimeOffset now)
    {
        // Before any run starts, so that the event does not also resume the runs that it starts.
        var outcome = Resume(session, published, now);
        var started = new List<InstanceRow>();
        var refused = new List<(string, string)>();
        foreach (var trigger in published.InstanceId is null ? Triggers(session, HashOf(published.Name)) : [])
            if (ActivationRule.FindBlocking(session, trigger.Activation, trigger.DefinitionId, published.CorrelationId) is { } running)
                refused.Add((trigger.DefinitionId, running));
            else
                started.Add(Start(session, trigger, published, now));
        return outcome with { Started = started, Refused = refused };
    }

    private static EventOutcome Resume(WriteSession session, PublishedEvent published, DateTimeOffset now)
    {
        var waiting = session.Rows(
            Waiting, row => (Bookmark: row.GetString(0), Instance: row.GetString(1)), EventStimulus.BookmarkName, HashOf(published.Name),
            published.CorrelationId, published.InstanceId);
        waiting.RemoveAll(found => !published.MayContinue(found.Instance));
        var runs = waiting.ConvertAll(found => found.Instance);
        if (published.IsKept)
            return AddressedEvents.Send(session, published, runs, now);
        foreach (var (bookmark, instance) in waiting)
            session.Add(new SqlStatement(
                Sql.InsertWorkItem, InstanceFactory.Hash($"{published.Id}|{bookmark}"), instance, WorkItemKind.ResumeBookmark, bookmark,
                published.Input, now));
        return new EventOutcome(runs, [], []);
    }

    private static List<TriggerRow> Triggers(WriteSession session, string hash) => session.Rows(
        Starting,
        row => new TriggerRow(
            row.GetString(0), row.GetString(1), row.GetString(2), row.GetInt32(3), row.GetString(4), EventStimulus.BookmarkName, hash,
            Payload: null, (ActivationStrategy)row.GetInt32(5), DueAt: null),
        EventStimulus.BookmarkName,
        hash);

    private static InstanceRow Start(WriteSession session, TriggerRow trigger, PublishedEvent published, DateTimeOffset now)
    {
        var input = RuntimeJson.Deserialize<Dictionary<string, object?>>(published.Input)!;
        RunStarter.Set(input, published.Starter);
        var run = InstanceFactory.Create(
            trigger, InstanceFactory.Hash($"{published.Id}|{trigger.Id}"), published.CorrelationId, input, now);
        session.Add(CheckpointStatements.Of(published.Lineage?.AddTo(run) ?? run));
        StartQueue.Enter(session, run);
        return run.Row;
    }
}
