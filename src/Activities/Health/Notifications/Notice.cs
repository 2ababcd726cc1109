using System.Text.Json.Serialization;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Health.Notifications;

/// <summary>The content of a notification.</summary>
internal sealed record Notice(string Subject, string Message)
{
    private const int LongestSubject = 200;
    private const int LongestMessage = 3_000;

    /// <summary>The same for each repetition of a message, so that receivers recognize it.</summary>
    public string Id { get; init; } = Surroundings.Current.NewId().ToString("N");

    public NoticeKind Kind { get; init; }

    /// <summary>The name of a problem, as in backup/prod. Null for an event.</summary>
    public string? Cause { get; init; }

    public string? Cluster { get; init; }

    public string? Run { get; init; }

    public DateTimeOffset At { get; init; }

    /// <summary>What the message advises, as data.</summary>
    public IReadOnlyList<Remedy> Remedies { get; init; } = [];

    /// <summary>The nodes that a problem names. It is sent again when another one joins them.</summary>
    [JsonInclude]
    internal IReadOnlyList<string> Nodes { get; init; } = [];

    /// <summary>A subject is one line. Slack cuts longer messages.</summary>
    internal Notice Fitted() => this with
    {
        Subject = Shorten(string.Concat(Subject.Select(letter => char.IsControl(letter) ? ' ' : letter)), LongestSubject),
        Message = Shorten(Message, LongestMessage),
    };

    private static string Shorten(string text, int length)
    {
        if (text.Length <= length)
            return text;
        var end = char.IsHighSurrogate(text[length - 1]) ? length - 1 : length;
        return $"{text[..end]}…";
    }
}

internal enum NoticeKind
{
    /// <summary>Something has happened, and needs no second message.</summary>
    Event,
    Problem,
    Resolved,
}
