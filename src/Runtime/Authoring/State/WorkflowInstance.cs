using System.Collections.ObjectModel;

namespace Masterplan.Runtime.Authoring.State;

public record WorkflowInstance
{
    public required string Id { get; init; }

    public required string DefinitionId { get; init; }

    public required string DefinitionVersionId { get; init; }

    public int Version { get; init; }

    public WorkflowStatus Status { get; set; }

    public WorkflowSubStatus SubStatus { get; set; }

    public bool IsPaused { get; set; }

    public string? CorrelationId { get; set; }

    public string? Name { get; set; }

    public string? ParentInstanceId { get; init; }

    /// <summary>The activity execution that waits for this run.</summary>
    public string? ParentActivityInstanceId { get; init; }

    public required string RootInstanceId { get; init; }

    /// <summary>A child that nobody waits for is a root too.</summary>
    [System.Text.Json.Serialization.JsonIgnore]
    public bool IsRoot => Id == RootInstanceId;

    /// <summary>Open incidents, without those of dispatched runs.</summary>
    public int IncidentCount { get; set; }

    public DateTimeOffset CreatedAt { get; init; }

    public DateTimeOffset UpdatedAt { get; set; }

    public DateTimeOffset? FinishedAt { get; set; }

    /// <summary>Inputs, outputs and variables are empty in lists.</summary>
    public IReadOnlyDictionary<string, object?> Input { get; init; } = ReadOnlyDictionary<string, object?>.Empty;

    public IReadOnlyDictionary<string, object?> Output { get; init; } = ReadOnlyDictionary<string, object?>.Empty;

    public IReadOnlyDictionary<string, object?> Variables { get; init; } = ReadOnlyDictionary<string, object?>.Empty;

    /// <summary>Names that the host has given the run, in alphabetical order. Empty in lists.</summary>
    public IReadOnlyList<string> Tags { get; init; } = [];

    /// <summary>The first failure after which the run has continued. Of all lists, only pages of roots have it.</summary>
    public string? HandledFailure { get; init; }

    internal WorkflowInstance ToInstance() => new(this);
}

internal sealed record InstanceRow : WorkflowInstance
{
    /// <summary>True if the run has activities to execute now.</summary>
    public bool IsRunnable { get; set; }

    /// <summary>The index among the runs that one activity dispatched.</summary>
    public int ChildIndex { get; init; }

    public string? IdempotencyKey { get; init; }

    public string? TriggerActivityId { get; init; }

    public long LogSequence { get; set; }

    public long WorkSequence { get; set; }

    /// <summary>The number of checkpoints, for optimistic concurrency.</summary>
    public long Revision { get; set; }

    /// <summary>The host that executes the run, or the last one that did. That host checks the run's timers first.</summary>
    public string? LeaseOwner { get; set; }

    /// <summary>Null while no host executes the run.</summary>
    public DateTimeOffset? LeaseUntil { get; set; }

    /// <summary>Increases whenever the lease changes hands. Checkpoints with an older number are refused.</summary>
    public long Fencing { get; set; }

    /// <summary>
    /// The number of hosts that died since the last checkpoint. After three, the next step is suspended with an incident.
    /// </summary>
    public int Interruptions { get; set; }

    public long NextWork() => ++WorkSequence;
}

/// <summary>Which unfinished runs prevent a new run.</summary>
public enum ActivationStrategy
{
    Always,

    /// <summary>Any run of the definition.</summary>
    Singleton,

    /// <summary>Any run with the same correlation id. Runs without one always start.</summary>
    Correlation,

    /// <summary>Any run of the definition with the same correlation id. Runs without one always start.</summary>
    CorrelatedSingleton,

    /// <summary>As <see cref="Singleton"/>, but the new run waits for its turn.</summary>
    QueuedSingleton,

    /// <summary>As <see cref="CorrelatedSingleton"/>, but the new run waits for its turn.</summary>
    QueuedCorrelatedSingleton,
}
