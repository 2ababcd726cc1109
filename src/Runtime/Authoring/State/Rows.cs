using Masterplan.Runtime.Json;
using Microsoft.EntityFrameworkCore.Storage.ValueConversion;

namespace Masterplan.Runtime.Authoring.State;

internal sealed record BookmarkRow : Bookmark
{
    public required string InstanceId { get; init; }

    public string? PayloadJson { get; init; }

    public Bookmark ToBookmark() => With(PayloadJson is null ? null : RuntimeJson.Deserialize<object>(PayloadJson));
}

public record DefinitionSummary
{
    public required string Id { get; init; }

    public required string DefinitionId { get; init; }

    public string? Name { get; init; }

    public string? Description { get; init; }

    public int Version { get; init; }

    public bool IsLatest { get; init; }

    public bool IsPublished { get; init; }

    public bool IsReadonly { get; init; }

    public DateTimeOffset CreatedAt { get; init; }
}

internal sealed record DefinitionRow : DefinitionSummary
{
    /// <summary>True once the triggers are stored and the workflows that embed this one are updated.</summary>
    public bool IsIndexed { get; init; }

    public required string Json { get; init; }
}

internal sealed record DueBookmark(string Id, string InstanceId);

internal sealed class InstancePart
{
    public required string InstanceId { get; init; }

    public required string Key { get; init; }

    public required string Json { get; init; }
}

internal sealed record LoadedInstance(
    InstanceRow Row, IReadOnlyList<InstancePart> Parts, IReadOnlyList<BookmarkRow> Bookmarks, IReadOnlyList<WorkItemRow> WorkItems);

/// <summary>If the id already exists, the store keeps the existing run.</summary>
internal sealed record NewInstance(InstanceRow Row, IReadOnlyDictionary<string, string> Parts)
{
    public ActivationStrategy Activation { get; init; }
}

internal sealed record PublishedEvent(string Name, string? CorrelationId, string? InstanceId, string Input)
{
    /// <summary>
    /// The ids of work items and runs derive from this one, so that a repeated write creates no duplicates.
    /// It also orders the events of one instant.
    /// </summary>
    public string Id { get; } = IdentityGenerator.NextId() + IdentityGenerator.GenerateId();

    /// <summary>If true, runs with the event's address keep it until they wait for it.</summary>
    public bool IsKept { get; init; } = (InstanceId ?? CorrelationId) is not null;

    /// <summary>For the runs that the event starts, if a step has published it.</summary>
    public Lineage? Lineage { get; init; }

    /// <summary>The <see cref="RunStarter"/> of the runs that the event starts.</summary>
    public string? Starter { get; init; }

    /// <summary>The only runs that the event may continue. Null allows all.</summary>
    public IReadOnlyList<string>? Audience { get; init; }

    public bool MayContinue(string run) => Audience?.Contains(run) ?? true;
}

/// <summary>UTC ticks sort correctly in both databases.</summary>
internal sealed class TicksConverter() : ValueConverter<DateTimeOffset, long>(
    time => time.UtcTicks, ticks => new DateTimeOffset(ticks, TimeSpan.Zero));

/// <summary>
/// The name is the activity's type. <c>DueAt</c> is null if no clock fires the trigger, or it will not be due again.
/// </summary>
internal sealed record TriggerRow(
    string Id, string DefinitionId, string DefinitionVersionId, int Version, string ActivityId, string Name, string Hash, string? Payload,
    ActivationStrategy Activation, DateTimeOffset? DueAt);

/// <summary>It is no part of the trigger's row, so that it outlasts new versions of the workflow.</summary>
internal sealed record PausedSchedule(string DefinitionId, string ActivityId, DateTimeOffset PausedAt);

internal enum WorkItemKind
{
    /// <summary>Resumes the bookmark <c>TargetId</c>, or delivers the event that it names.</summary>
    ResumeBookmark,

    /// <summary>A dispatched run has ended. Resumes the activity execution <c>TargetId</c>.</summary>
    ChildEnded,

    /// <summary>Runs the faulted activity execution <c>TargetId</c> again, or all of them. A payload has a version or inputs.</summary>
    Retry,

    /// <summary>Completes the faulted activity execution <c>TargetId</c>, or all of them.</summary>
    Skip,

    Cancel,

    Pause,

    Resume,

    /// <summary>Accompanies a forced cancel.</summary>
    SkipCleanUps,
}

/// <summary>A request to a run, stored until the checkpoint that handles it. The payload is the input as JSON.</summary>
internal sealed record WorkItemRow(
    string Id, string InstanceId, WorkItemKind Kind, string? TargetId, string? Payload, DateTimeOffset CreatedAt);
