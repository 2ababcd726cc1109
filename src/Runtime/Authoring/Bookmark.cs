using Masterplan.Runtime.Json;

namespace Masterplan.Runtime.Authoring;

/// <summary>A point at which a run waits. It is found by name and hash, or becomes due at a time.</summary>
public record Bookmark
{
    public required string Id { get; init; }

    public required string Name { get; init; }

    public required string Hash { get; init; }

    public object? Payload { get; init; }

    public required string ActivityId { get; init; }

    public required string ActivityNodeId { get; init; }

    public required string ActivityInstanceId { get; init; }

    public DateTimeOffset CreatedAt { get; init; }

    public bool AutoBurn { get; init; } = true;

    public string? CallbackMethodName { get; init; }

    /// <summary>Completes the activity on resumption if there is no callback.</summary>
    public bool AutoComplete { get; init; } = true;

    /// <summary>Null if only a request or event resumes the bookmark.</summary>
    public DateTimeOffset? DueAt { get; init; }

    internal Bookmark With(object? payload) => new(this) { Payload = payload };

    internal static string HashOf(string name, object? stimulus, string? activityInstanceId = null) =>
        Convert.ToHexString(SHA256.HashData(
            Encoding.UTF8.GetBytes($"{name}\n{Values.JsonOf((stimulus as IKeyedStimulus)?.Key ?? stimulus)}\n{activityInstanceId}")));
}

public sealed class CreateBookmarkArgs
{
    public string? BookmarkId { get; set; }

    /// <summary>The bookmark is found by a hash of its stimulus. A <see cref="DelayPayload"/> makes it due at a time.</summary>
    public object? Stimulus { get; set; }

    public ExecuteActivityDelegate? Callback { get; set; }

    /// <summary>Default: the activity's type name.</summary>
    public string? BookmarkName { get; set; }

    /// <summary>Removes the bookmark when it is resumed.</summary>
    public bool AutoBurn { get; set; } = true;

    public bool IncludeActivityInstanceId { get; set; }
}

internal interface IDueStimulus
{
    DateTimeOffset DueAt { get; }
}

/// <summary>Only a part of the stimulus decides which bookmark matches.</summary>
internal interface IKeyedStimulus
{
    object Key { get; }
}

internal sealed record DelayPayload(DateTimeOffset ResumeAt) : IDueStimulus
{
    DateTimeOffset IDueStimulus.DueAt => ResumeAt;
}

internal sealed record EventStimulus(string EventName)
{
    public const string BookmarkName = "Elsa.Event";
    public const string InputKey = "EventPayload";
}
