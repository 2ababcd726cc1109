using Masterplan.Activities.Specs;
using Masterplan.Host.Simulation.Events;

namespace Masterplan.Host.Simulation;

/// <summary>
/// All that a seed chooses.
/// Each event has its own seed, so that dropping one does not change the choices of the others.
/// </summary>
internal sealed record History(
    int Seed, ClusterSpec Spec, DateTimeOffset Start, int Days, IReadOnlyList<Episode> Episodes)
{
    private const int DaysPerEpisode = 25;
    private const int MostStrikes = 4;

    /// <summary>The bootstrap, and the events that strike during it.</summary>
    public required Episode First { get; init; }

    public required Episode Teardown { get; init; }

    public DateTimeOffset End => Start.AddDays(Days);

    /// <summary>All that shrinking may drop.</summary>
    public IEnumerable<PlannedEvent> Events => Episodes
        .SelectMany(episode => episode.Strikes.Prepend(episode.Lead))
        .OfType<PlannedEvent>()
        .Concat(First.Strikes)
        .Concat(Teardown.Strikes);

    public static History Of(int seed, int days, ClusterSpec? given)
    {
        var random = new Random(Scramble(seed));
        var kinds = EventKind.Striking.Where(kind => random.NextDouble() < kind.Share).ToList();
        var start = SimulatedSpecs.StartOf(given);
        var count = Math.Max(days / DaysPerEpisode, Math.Min(days / 2, 3));
        var leads = kinds.Where(kind => kind.Steps > 0).DefaultIfEmpty(OperationEvents.Backup).ToList();
        var episodes = new List<Episode>();
        for (var index = 0; index < count; index++)
        {
            var lead = random.OneOf(leads);
            var at = start.AddDays(days * (index + 0.1 + (0.6 * random.NextDouble())) / count);
            episodes.Add(EpisodeOf(random, at, lead, kinds, random.Next(1, MostStrikes + 1)));
        }

        var first = EpisodeOf(random, start, OperationEvents.Bootstrap, kinds, random.Next(2));
        var teardown = EpisodeOf(random, start.AddDays(days), OperationEvents.Teardown, kinds, random.Next(3));
        var spec = given ?? SimulatedSpecs.Choose(random, episodes.ConvertAll(episode => episode.At));
        if (days >= DaysPerEpisode)
        {
            var slot = TimeSpan.FromDays(days) / count;
            AddPair(new(Scramble(~seed)), ApplicationEvents.All, slot, offset: 0.8, gap: 0.1);
            AddPair(new(Scramble(Scramble(seed))), WorstDayEvents.All, slot, offset: 0.72, gap: 0.04);
            AddPair(new(Scramble(Scramble(~seed))), SpecEvents.All, slot, offset: 0.93, gap: 0.04);
            AddPair(new(Scramble(~Scramble(seed))), EventKind.Tinkering, slot, offset: 0.02, gap: 0.04);
            AddPair(new(Scramble(~Scramble(~seed))), EventKind.Gated, slot, offset: 0.83, gap: 0.04);
            episodes.Sort((one, other) => one.At.CompareTo(other.At));
        }

        return new(seed, spec, start, days, episodes) { First = first, Teardown = teardown };

        // Two episodes in the gap after another one. They have their own randomness, and change no other choice.
        void AddPair(Random own, IReadOnlyList<EventKind> choices, TimeSpan slot, double offset, double gap)
        {
            var lead = own.OneOf(choices);
            var at = start + (slot * (own.Next(count) + offset));
            episodes.Add(EpisodeOf(own, at, lead, kinds, count: 0));
            episodes.Add(EpisodeOf(own, at + (slot * gap), lead, kinds, own.Next(1, MostStrikes)));
        }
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
    private static int Scramble(int seed) =>
        BitConverter.ToInt32(SHA256.HashData(BitConverter.GetBytes(seed)));

    private static Episode EpisodeOf(
        Random random, DateTimeOffset at, EventKind lead, List<EventKind> kinds, int count)
    {
        var related = kinds.FindAll(kind => lead.Related.Contains(kind.Name));
        var chosen = new List<EventKind>();
        for (var index = 0; index < count && kinds.Count > 0; index++)
        {
            var isRelated = related.Count > 0 && random.Next(3) > 0;
            chosen.Add(random.OneOf(isRelated ? related : kinds));
        }

        var waits = lead.MakesRunsWait || chosen.Exists(kind => kind.MakesRunsWait);
        var strikes = chosen.ConvertAll(kind =>
            new PlannedEvent(kind, random.Next(), StepOf(random, lead, kind, waits)));
        return new(at, new(lead, random.Next(), 0), [.. strikes.OrderBy(strike => strike.Step)]);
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
internal sealed record Episode(DateTimeOffset At, PlannedEvent? Lead, IReadOnlyList<PlannedEvent> Strikes);

/// <summary>
/// It happens after this many steps of the episode's runs, or as soon as those wait or have ended.
/// </summary>
internal sealed record PlannedEvent(EventKind Kind, int Seed, int Step)
{
    public const int Before = -1;
    public const int WhenWaiting = int.MaxValue;
}
