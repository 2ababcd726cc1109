namespace Masterplan.Host.Simulation;

/// <summary>Drops events from a history for as long as the same promise still breaks.</summary>
internal static class Shrinker
{
    /// <summary>Each trial plays the history again.</summary>
    public static async Task<Outcome> ShrinkAsync(Outcome failed, SimulationSetup setup, int mostTrials)
    {
        var (best, trials) = (failed, 0);
        var silent = setup with { Report = _ => { } };
        // The last events matter most often, so the first trial keeps only their episode.
        var last = failed.History.Episodes.LastOrDefault(episode => episode.At <= failed.Violation!.Time);
        await TryWithoutAsync([.. failed.Played.Where(played => last?.Lead != played && last?.Strikes.Contains(played) != true)]);
        for (var size = best.Played.Count / 2; trials < mostTrials; size /= 2)
        {
            foreach (var part in best.Played.Where(best.History.Events.Contains).Chunk(Math.Max(1, size)).ToList())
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
            var outcome = await Life.PlayAsync(history, silent with { EndsAt = failed.Violation!.Time.AddDays(7) });
            if (outcome.Violation?.Promise == failed.Violation.Promise)
                best = outcome;
        }
    }
}
