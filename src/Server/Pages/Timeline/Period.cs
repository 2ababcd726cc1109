using Masterplan.Server.Pages.Parts;
using Masterplan.Server.Pages.Runs;

namespace Masterplan.Server.Pages.Timeline;

/// <summary>Later kinds are drawn above earlier ones.</summary>
internal enum EventKind
{
    Freeze,
    Window,
    Planned,
    Run,
    Expiry,
}

/// <summary>Something that has happened, or will happen. An event without a cluster concerns several, or none.</summary>
internal sealed record TimelineEvent(EventKind Kind, string? Cluster, string What, DateTimeOffset At)
{
    public DateTimeOffset? Until { get; init; }

    public string? Path { get; init; }

    public string? Remark { get; init; }

    public NamedRun? Run { get; init; }

    public Tone Tone => Kind switch
    {
        EventKind.Run => Run!.Status.Tone,
        EventKind.Expiry => Tone.Bad,
        EventKind.Freeze => Tone.Warn,
        EventKind.Planned => Tone.Busy,
        _ => Tone.Idle,
    };

    /// <summary>Repeated routine events share a row, so that the others stand out.</summary>
    public bool IsRoutine => Kind is EventKind.Window or EventKind.Planned || Run is { Status.Tone: Tone.Good, IsLate: false };
}

/// <summary>The event that is closest to now stands for all like it.</summary>
internal sealed record EventRow(TimelineEvent Event, int Times);

/// <summary>The past or the future, with its events.</summary>
internal sealed record Period(DateTimeOffset From, DateTimeOffset To, bool IsPast)
{
    public IReadOnlyList<string> Clusters { get; init; } = [];

    public IReadOnlyList<TimelineEvent> Events { get; init; } = [];

    /// <summary>One for each cluster, also without events. The last one may have no cluster.</summary>
    public IEnumerable<(string? Cluster, IReadOnlyList<TimelineEvent> Events)> Lanes
    {
        get
        {
            var drawn = Events.Where(one => one.At < To).OrderBy(one => one.Kind).ThenByDescending(one => one.Tone);
            var byCluster = drawn.ToLookup(one => one.Cluster);
            var names = Clusters.Union(byCluster.Select(lane => lane.Key)).OrderBy(name => name is null);
            return names.Select(name => (name, (IReadOnlyList<TimelineEvent>)[.. byCluster[name]]));
        }
    }

    /// <summary>The past has only rows for runs, newest first. The future begins with the next event.</summary>
    public IReadOnlyList<EventRow> Rows
    {
        get
        {
            var ordered = IsPast
                ? Events.Where(one => one.Kind == EventKind.Run).OrderByDescending(one => one.At)
                : Events.OrderBy(one => one.At);
            return
            [
                .. from one in ordered
                   group one by (one.Kind, one.Cluster, one.What, one.Remark, Single: one.IsRoutine ? null : one) into alike
                   select new EventRow(alike.First(), alike.Count()),
            ];
        }
    }

    public double PercentOf(DateTimeOffset time) => Math.Clamp((time - From) / (To - From), 0, 1) * 100;
}
