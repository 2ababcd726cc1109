namespace Masterplan.Runtime.Authoring.State;

/// <summary>A journal entry (after its commit), the start of an activity (at once), or a change of the run.</summary>
public sealed record RunEvent
{
    /// <summary>
    /// <c>Started</c>, <c>Suspended</c>, <c>Resumed</c>, <c>Completed</c>, <c>Faulted</c>, <c>Canceled</c>, an activity's own event name,
    /// or <c>WorkflowStarted</c>, <c>WorkflowSuspended</c>, <c>WorkflowPaused</c>, <c>WorkflowFinished</c>, <c>WorkflowFaulted</c>,
    /// <c>WorkflowCancelled</c>.
    /// </summary>
    public required string EventName { get; init; }

    public required string InstanceId { get; init; }

    public required string RootInstanceId { get; init; }

    public required string DefinitionId { get; init; }

    public string? CorrelationId { get; init; }

    /// <summary>Null for events of the whole run, like the other members about an activity.</summary>
    public string? ActivityInstanceId { get; init; }

    public string? ActivityId { get; init; }

    public string? NodeId { get; init; }

    public string? ActivityType { get; init; }

    public string? DisplayName { get; init; }

    public string? Message { get; init; }

    public required DateTimeOffset Timestamp { get; init; }

    public IReadOnlyDictionary<string, object?>? Data { get; init; }

    internal static RunEvent Of(InstanceRow instance, ActivityExecutionContext context, JournalEntry entry) =>
        OfInstance(instance, entry.EventName, entry.Timestamp) with
        {
            ActivityInstanceId = context.Id,
            ActivityId = context.Activity.Id,
            NodeId = context.NodeId,
            ActivityType = context.Activity.Type,
            DisplayName = context.DisplayName,
            Message = entry.Message,
            Data = context.JournalData.Count == 0 ? null : new Dictionary<string, object?>(context.JournalData),
        };

    internal static RunEvent OfInstance(InstanceRow instance, string eventName, DateTimeOffset timestamp) => new()
    {
        EventName = eventName,
        InstanceId = instance.Id,
        RootInstanceId = instance.RootInstanceId,
        DefinitionId = instance.DefinitionId,
        CorrelationId = instance.CorrelationId,
        Timestamp = timestamp,
    };
}

public interface IRunEventSubscription : IDisposable
{
    IAsyncEnumerable<RunEvent> ReadAllAsync(CancellationToken cancellationToken = default);
}
