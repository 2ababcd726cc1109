namespace Masterplan.Simulator;

/// <summary>Drops events from a history for as long as the same promise still breaks.</summary>
internal static class Shrinker
{
    /// <summary>Each trial plays the history again.</summary>
    public static async Task<Outcome> ShrinkAsync(Outcome failed, SimulationSetup setup, int mostTrials)
    {
        var (best, trials) = (failed, 0);
        var brokenAt = failed.Violation!.Time;
        var silent = setup with { Report = _ => { }, Tally = new([]), EndsAt = brokenAt.AddDays(7) };
        // The last events matter most often, so the first trial keeps only their episode.
        var last = failed.History.Episodes.LastOrDefault(episode => episode.At <= brokenAt);
        var others = failed.Played.Where(played =>
            last is null || (played != last.Lead && !last.Strikes.Contains(played)));
        await TryWithoutAsync([.. others]);
        for (var size = best.Played.Count / 2; trials < mostTrials; size /= 2)
        {
            var droppable = best.Played.Where(best.History.Events.Contains).ToList();
            foreach (var part in droppable.Chunk(Math.Max(1, size)))
                await TryWithoutAsync(part);
            if (size <= 1)
                break;
        }

        return best;

        async Task TryWithoutAsync(PlannedEvent[] dropped)
        {
            if (!dropped.Any(best.History.Events.Contains) || trials++ >= mostTrials)
                return;
            var history = best.History.Keeping(best.Played.Except(dropped).ToHashSet());
            var outcome = await Life.PlayAsync(history, silent);
            if (outcome.Violation?.Promise == failed.Violation!.Promise)
                best = outcome;
        }
    }
}
