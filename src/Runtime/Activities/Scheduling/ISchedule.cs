using Cronos;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Json;

namespace Masterplan.Runtime.Activities.Scheduling;

internal sealed record TimerStimulus(TimeSpan Interval) : ISchedule
{
    public static readonly TimeSpan Shortest = TimeSpan.FromSeconds(1);

    public TimeSpan? StartingDeadline { get; init; }

    object IKeyedStimulus.Key => this with { StartingDeadline = null };

    public DateTimeOffset? First(DateTimeOffset now) => now + Interval;

    /// <summary>Late runs do not shift later ones.</summary>
    public DateTimeOffset? Next(DateTimeOffset due, DateTimeOffset now) =>
        due + (now <= due ? Interval : Interval * (Math.Floor((now - due) / Interval) + 1));
}

/// <summary>
/// When clocks go forward, a skipped time fires at the next valid one. When they go back, a repeated time fires once, unless the expression
/// contains an interval.
/// </summary>
internal sealed record CronStimulus(string CronExpression, string? TimeZone) : ISchedule
{
    private const int FieldsWithSeconds = 6;

    public TimeSpan? StartingDeadline { get; init; }

    object IKeyedStimulus.Key => this with { StartingDeadline = null };

    public DateTimeOffset? First(DateTimeOffset now) => Parse(CronExpression).GetNextOccurrence(now, Zone(TimeZone));

    public DateTimeOffset? Next(DateTimeOffset due, DateTimeOffset now) => First(now > due ? now : due);

    /// <summary>Accepts five fields, or six with seconds first. Throws a <see cref="FormatException"/>.</summary>
    public static CronExpression Parse(string text)
    {
        try
        {
            var fields = text.Split(' ', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries).Length;
            return Cronos.CronExpression.Parse(text, fields == FieldsWithSeconds ? CronFormat.IncludeSeconds : CronFormat.Standard);
        }
        catch (CronFormatException e)
        {
            throw new FormatException(
                $"'{text}' is not a cron expression of five fields, or of six that begin with seconds: {e.Message}", e);
        }
    }

    /// <summary>Takes an IANA id; the default is UTC. Throws a <see cref="FormatException"/> for unknown ids.</summary>
    public static TimeZoneInfo Zone(string? id)
    {
        if (string.IsNullOrWhiteSpace(id))
            return TimeZoneInfo.Utc;
        return TimeZoneInfo.TryFindSystemTimeZoneById(TimeZoneName.Canonical(id.Trim()), out var zone)
            ? zone
            : throw new FormatException(
                $"'{id}' is not a time zone of this machine. Use an IANA ID such as 'Europe/Zurich', and install the package tzdata if it "
                    + "is missing.");
    }
}

/// <summary>The deadline is no part of the key, so that a new deadline keeps the due time.</summary>
internal interface ISchedule : IKeyedStimulus
{
    /// <summary>How late a run may start. Null allows any delay.</summary>
    TimeSpan? StartingDeadline { get; }

    DateTimeOffset? First(DateTimeOffset now);

    /// <summary>The next time after <c>due</c> and <c>now</c>, or null.</summary>
    DateTimeOffset? Next(DateTimeOffset due, DateTimeOffset now);
}

/// <summary>A time that has passed when the definition is published never fires.</summary>
internal sealed record StartAtStimulus(DateTimeOffset DateTime) : ISchedule
{
    public TimeSpan? StartingDeadline { get; init; }

    object IKeyedStimulus.Key => this with { StartingDeadline = null };

    public DateTimeOffset? First(DateTimeOffset now) => DateTime > now ? DateTime : null;

    public DateTimeOffset? Next(DateTimeOffset due, DateTimeOffset now) => null;
}
