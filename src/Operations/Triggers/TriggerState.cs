using Masterplan.Activities.Clusters.Specs;

namespace Masterplan.Operations.Triggers;

/// <summary>What is stored about one trigger of a spec, and the decisions that follow from it.</summary>
internal sealed record TriggerState
{
    /// <summary>The cron expression with its time zone, or the finding.</summary>
    public string Rule { get; init; } = "";

    public DateTimeOffset? NextAt { get; init; }

    public DateTimeOffset? PausedAt { get; init; }

    /// <summary>The last time that was due, or the findings that have not ended. Oldest first.</summary>
    public IReadOnlyList<Occurrence> Occurrences { get; init; } = [];

    /// <summary>When findings have started runs, for the daily limit.</summary>
    public IReadOnlyList<DateTimeOffset> Starts { get; init; } = [];

    public string? LastRun { get; init; }

    /// <summary>The record of a skipped time, unless a run has started since.</summary>
    public string? LastSkipped { get; init; }

    /// <summary>Why the last occurrence has started no run.</summary>
    public string? Problem { get; init; }

    /// <summary>One occurrence replaces all that were missed. Those of a pause are dropped.</summary>
    public TriggerState At(DateTimeOffset now, TriggerSpec trigger, string timeZone)
    {
        var rule = trigger.Cron.Length > 0 ? $"{trigger.Cron} {timeZone}" : $"finding {trigger.Finding}";
        if (rule != Rule)
            return this with { Rule = rule, NextAt = trigger.NextAfter(now, timeZone), Occurrences = [] };

        var state = this;
        while (state.NextAt is { } due && due <= now)
        {
            var occurrence = new Occurrence(due) { IsDue = true, IsHandled = PausedAt is not null };
            state = state with { NextAt = trigger.NextAfter(due, timeZone), Occurrences = [occurrence] };
        }

        return state;
    }

    /// <summary>A finding that has started a run counts as the same one until it is seen to end.</summary>
    public TriggerState Seeing(IReadOnlyList<Occurrence> seen, Func<string, bool> isOver, TimeSpan tolerance)
    {
        var kept = Occurrences.Where(known => known.IsHandled && !isOver(known.Finding!)).ToList();
        foreach (var current in seen.ExceptBy(kept.ConvertAll(one => one.Finding), one => one.Finding))
        {
            var first = Occurrences.FirstOrDefault(known => known.Finding == current.Finding) ?? current;
            kept.Add(first with { IsDue = current.At - first.At >= tolerance });
        }

        return this with { Occurrences = [.. kept.OrderBy(one => one.At)] };
    }

    public Occurrence? FindDue() =>
        Occurrences.FirstOrDefault(one => PausedAt is null && one is { IsDue: true, IsHandled: false });

    public List<DateTimeOffset> RecentStarts(DateTimeOffset now) =>
        [.. Starts.Where(start => now - start < TimeSpan.FromDays(1))];

    public TriggerState Handled(Occurrence occurrence)
    {
        var handled = occurrence with { IsHandled = true };
        return this with { Occurrences = [.. Occurrences.Select(one => one == occurrence ? handled : one)] };
    }

    public TriggerState Started(Occurrence occurrence, string run, DateTimeOffset now)
    {
        var starts = RecentStarts(now);

        // Another host may have recorded the same start.
        if (occurrence.Finding is not null && LastRun != run)
            starts.Add(now);

        return Handled(occurrence) with { Starts = starts, LastRun = run, LastSkipped = null, Problem = null };
    }
}

/// <summary>A time of a schedule, or a finding with the time at which it was first seen.</summary>
internal sealed record Occurrence(DateTimeOffset At, string? Finding = null, string? Node = null)
{
    public bool IsDue { get; init; }

    public bool IsHandled { get; init; }
}
