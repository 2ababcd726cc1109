namespace Masterplan.Runtime.Authoring.State;

/// <summary>
/// The last five are JSON: the inputs without those that may contain secrets, the outputs, the journal data, an array of outcomes, and the
/// exception's type, message and stack trace.
/// </summary>
public sealed record ActivityExecutionRecord(string Id, string InstanceId, string? ParentId, string ActivityId, string NodeId,
    string ActivityType, int ActivityTypeVersion, string? ActivityName, string DisplayName, ActivityStatus Status, bool HasBookmarks,
    int ExecutionCount, DateTimeOffset StartedAt, DateTimeOffset? CompletedAt, string? Inputs, string? Outputs, string? Payload,
    string? Outcomes, string? Exception);

/// <summary>The payload is JSON.</summary>
public sealed record JournalEntry(string Id, string InstanceId, long Sequence, DateTimeOffset Timestamp, string EventName, string? Message,
    string? Source, string ActivityInstanceId, string? ParentActivityInstanceId, string ActivityId, string ActivityType,
    int ActivityTypeVersion, string? ActivityName, string NodeId, string? Payload);

/// <summary>
/// A failed step that waits for a decision: retry, skip or cancel. The resolution is <c>Retried</c>, <c>Skipped</c> or <c>Cancelled</c>,
/// and null while open.
/// </summary>
public sealed record Incident(string Id, string InstanceId, string RootInstanceId, string ActivityInstanceId, string ActivityId,
    string NodeId, string ActivityType, string DisplayName, string Message, string ExceptionType, string? StackTrace,
    DateTimeOffset Timestamp, DateTimeOffset? ResolvedAt = null, string? Resolution = null)
{
    /// <summary>Why the step has failed, as a code. Null unless the exception's Data has this key.</summary>
    public string? Cause { get; init; }

    /// <summary>What the step has worked on. Null unless the exception's Data has this key.</summary>
    public string? Subject { get; init; }

    /// <summary>While the incident is open: the published version of its workflow, if that is newer than the run's.</summary>
    [System.ComponentModel.DataAnnotations.Schema.NotMapped]
    public int? NewerVersion { get; init; }

    /// <summary>While the incident is open: the workflow of its outermost run.</summary>
    [System.ComponentModel.DataAnnotations.Schema.NotMapped]
    public string? RootWorkflow { get; init; }

    /// <summary>While the incident is open: why its step cannot be skipped. Null if it can.</summary>
    [System.ComponentModel.DataAnnotations.Schema.NotMapped]
    public string? SkipRefusal { get; init; }

    /// <summary>While the incident is open: whether its step belongs to a clean-up, for which a cancel waits.</summary>
    [System.ComponentModel.DataAnnotations.Schema.NotMapped]
    public bool IsInCleanUp { get; init; }
}
