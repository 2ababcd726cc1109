namespace Masterplan.Activities.Workflows.Steps;

internal static class RetryDelay
{
    /// <summary>`attempt` is 0 after the first attempt; `random` is between 0 and 1.</summary>
    public static TimeSpan After(TimeSpan first, double factor, TimeSpan ceiling, double jitter, int attempt, double random)
    {
        if (first <= TimeSpan.Zero)
            return TimeSpan.Zero;
        var grown = first.TotalSeconds * Math.Pow(Math.Max(1, factor), Math.Min(attempt, 64));
        var bounded = Math.Min(grown, ceiling.TotalSeconds);
        return TimeSpan.FromSeconds(bounded * (1 + (Math.Clamp(jitter, 0, 1) * ((2 * random) - 1))));
    }
}
