using Masterplan.Activities.Clusters.Specs;
using Masterplan.Simulator.Events;

namespace Masterplan.Simulator;

/// <summary>
/// All that a seed chooses.
/// Each event has its own seed, so that dropping one does not change the choices of the others.
/// </summary>
internal sealed record History(
    int Seed, ClusterSpec Spec, DateTimeOffset Start, int Days, IReadOnlyList<Episode> Episodes)
{
    private const int DaysPerEpisode = 25;
    private const int MostStrikes = 3;

    /// <summary>These wait for the calendar or a person, which no target of the pairing does.</summary>
    private static readonly string[] Waiting = ["soak", "os-update", "patch-appears"];

    /// <summary>The bootstrap, and the events that strike during it.</summary>
    public required Episode First { get; init; }

    public required Episode Teardown { get; init; }

    public DateTimeOffset End => Start.AddDays(Days);

    /// <summary>All that shrinking may drop.</summary>
    public IEnumerable<PlannedEvent> Events => Episodes
        .SelectMany(episode => episode.Events)
        .Concat(First.Strikes)
        .Concat(Teardown.Strikes);

    public static History Of(int seed, int days, ClusterSpec? given)
    {
        var random = new Random(Scramble(seed));
        var start = SimulatedSpecs.StartOf(given);
        var count = Math.Max(days / DaysPerEpisode, Math.Min(days / 2, 3));
        var chosen = new List<Episode[]>();
        for (long turn = seed; chosen.Count < count; turn++)
            chosen.AddRange(Choose(random, turn));

        var episodes = new List<Episode>();
        for (var index = 0; index < count; index++)
        {
            var at = start.AddDays(days * (index + 0.1 + (0.6 * random.NextDouble())) / count);
            episodes.AddRange(chosen[index].Select(episode => episode with { At = at }));
        }

        var first = EpisodeOf(random, OperationEvents.Bootstrap, random.Next(2));
        var teardown = Aimed(random, OperationEvents.Teardown, Pairing.OfTeardown(seed));
        var times = episodes.Select(one => one.At).Distinct().ToList();
        var spec = given ?? SimulatedSpecs.Choose(random, times, Pairing.AimsAtMasterRepair(seed));
        return new(seed, spec, start, days, episodes)
        {
            First = first with { At = start },
            Teardown = teardown with { At = start.AddDays(days) },
        };
    }

    public int DayOf(DateTimeOffset time) => (time.UtcDateTime.Date - Start.UtcDateTime.Date).Days;

    public History Keeping(IReadOnlySet<PlannedEvent> kept)
    {
        var episodes = Episodes.Select(episode =>
            Thinned(episode) with { Lead = kept.Contains(episode.Lead!) ? episode.Lead : null });
        return this with
        {
            First = Thinned(First),
            Episodes = [.. episodes.Where(episode => episode.Lead is not null || episode.Strikes.Count > 0)],
            Teardown = Thinned(Teardown),
        };

        Episode Thinned(Episode episode) => episode with { Strikes = [.. episode.Strikes.Where(kept.Contains)] };
    }

    /// <summary>The first numbers of neighbouring seeds would be alike.</summary>
    public static int Scramble(int seed) =>
        BitConverter.ToInt32(SHA256.HashData(BitConverter.GetBytes(seed)));

    /// <summary>
    /// The episodes of 400 days, each after its preparation: the seed's part of the pairing, and further
    /// leads in turn.
    /// </summary>
    private static Episode[][] Choose(Random random, long turn)
    {
        const int Count = 400 / DaysPerEpisode;
        var aimed = Pairing.Of(turn).Select(part => Aimed(random, part.Target, part.Strikes)).ToList();
        var leading = EventKind.All.Where(kind => kind.Steps > 0).ToList();
        var others = Enumerable.Range(0, Count)
            .Select(index => leading[(int)((turn + (index * Pairing.Seeds)) % leading.Count)])
            .Prepend(EventKind.Named(Waiting[turn % Waiting.Length]))
            .Select(lead => After(lead.HappensTwice ? lead : null, random, Struck(lead)));

        var all = aimed.Concat(others).Take(Count).ToArray();
        random.Shuffle(all);
        return all;

        Episode Struck(EventKind lead) => EpisodeOf(random, lead, random.Next(MostStrikes + 1));
    }

    private static Episode[] After(EventKind? preparation, Random random, Episode episode) =>
        preparation is null ? [episode] : [EpisodeOf(random, preparation, count: 0), episode];

    private static Episode[] Aimed(Random random, Pairing.Target target, List<EventKind> kinds)
    {
        var starts = target.Runs.ToDictionary(
            run => run.Workflow, run => new PlannedEvent(EventKind.Named(run.Start), random.Next(), 0));
        var episode = Aimed(random, starts.Values.First().Kind, kinds);
        var strikes = episode.Strikes.Select(strike => strike with { Beside = starts });
        return After(target.Preparation, random, episode with { Strikes = [.. strikes] });
    }

    private static Episode Aimed(Random random, EventKind lead, List<EventKind> kinds)
    {
        // A command may outlast a short run, and prevent its repetition. A teardown soon leaves no victim.
        if (lead.Steps <= 2 || lead == OperationEvents.Teardown)
            kinds = [.. kinds.OrderBy(kind => kind.NeedsHost)];

        var steps = kinds.Select(_ => random.Next(lead.Steps)).Order().ToList();
        var strikes = kinds.Zip(steps, (kind, step) => new PlannedEvent(kind, random.Next(), step));
        return new(default, new(lead, random.Next(), 0), [.. strikes]);
    }

    private static Episode EpisodeOf(Random random, EventKind lead, int count)
    {
        var chosen = new List<EventKind>();
        while (chosen.Count < count)
        {
            var unmet = EventKind.All.Except(chosen).ToList();
            var related = unmet.FindAll(kind => lead.Related.Contains(kind.Name));
            var isRelated = related.Count > 0 && random.Next(4) > 0;
            chosen.Add(random.OneOf(isRelated ? related : unmet));
        }

        var waits = lead.MakesRunsWait || chosen.Exists(kind => kind.MakesRunsWait);
        var strikes = chosen.ConvertAll(kind =>
            new PlannedEvent(kind, random.Next(), StepOf(random, lead, kind, waits)));
        return new(default, new(lead, random.Next(), 0), [.. strikes.OrderBy(strike => strike.Step)]);
    }

    private static int StepOf(Random random, EventKind lead, EventKind strike, bool waits)
    {
        var tenth = random.Next(10);
        if (tenth < 7 && strike.Moment is { } usual && (waits || usual != PlannedEvent.WhenWaiting))
            return usual;
        if (tenth < 5 && waits)
            return PlannedEvent.WhenWaiting;
        return random.Next(lead.Steps);
    }
}

/// <summary>
/// An event that usually starts a run, and the events that strike meanwhile. Shrinking may drop the first.
/// </summary>
internal sealed record Episode(DateTimeOffset At, PlannedEvent? Lead, IReadOnlyList<PlannedEvent> Strikes)
{
    public IEnumerable<PlannedEvent> Events => Strikes.Prepend(Lead).OfType<PlannedEvent>();
}

/// <summary>
/// It happens after this many steps of the episode's runs, or as soon as those wait or have ended.
/// </summary>
internal sealed record PlannedEvent(EventKind Kind, int Seed, int Step)
{
    public const int Before = -1;
    public const int WhenWaiting = int.MaxValue;

    /// <summary>
    /// The workflows that it should meet, each with an event that starts a run if none is active.
    /// </summary>
    public IEnumerable<KeyValuePair<string, PlannedEvent>> Beside { get; init; } = [];
}
