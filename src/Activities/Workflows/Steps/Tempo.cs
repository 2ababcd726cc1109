namespace Masterplan.Activities.Workflows.Steps;

/// <summary>Activities wait in the cloud's time. Speed is cloud seconds per real second.</summary>
internal sealed record Tempo(double Speed = 1)
{
    /// <summary>An attempt takes this long on an idle machine.</summary>
    private static readonly TimeSpan Usual = TimeSpan.FromMilliseconds(100);

    private static readonly TimeSpan LongPause = TimeSpan.FromSeconds(80);

    /// <summary>Steps poll less often on a virtual clock, where an attempt costs more than any wait.</summary>
    internal bool PollsRarely { get; init; }

    public static Tempo Of(ActivityExecutionContext context) => context.GetService<Tempo>() ?? new Tempo();

    /// <summary>A rehearsal speeds up the cloud, not this machine, so the rest of a long attempt counts in real time.</summary>
    public TimeSpan CostOf(TimeSpan attempt) => attempt <= Usual ? ToCloud(attempt) : ToCloud(Usual) + (attempt - Usual);

    public TimeSpan ToReal(TimeSpan cloudTime) => cloudTime / Speed;

    public TimeSpan ToCloud(TimeSpan real) => real * Speed;

    /// <summary>A wait as the user sees it pass.</summary>
    internal string Wait(TimeSpan cloudTime) => Words(ToReal(cloudTime));

    /// <summary>The pause after polls with the same result, or failures. It never skips the deadline.</summary>
    internal TimeSpan AfterPolls(int polls, int failures, TimeSpan usual, TimeSpan untilDeadline)
    {
        if (!PollsRarely)
            return usual;
        if (polls + failures >= 12 && LongPause > usual && LongPause < untilDeadline)
            return LongPause;
        if (polls == 0)
            return usual;

        var rare = TimeSpan.FromSeconds(Math.Min(2 * Math.Pow(1.5, polls), 45));
        return rare > usual && rare < untilDeadline ? rare : usual;
    }

    /// <summary>A limit as it was set. A rehearsal adds how long it lasts there.</summary>
    internal string Limit(TimeSpan cloudTime) =>
        Speed == 1 ? Words(cloudTime) : $"{Words(cloudTime)} ({Wait(cloudTime)} at speed {Speed})";

    private static string Words(TimeSpan time) => time switch
    {
        { TotalMinutes: >= 2 } => $"{time.TotalMinutes:0.#} min",
        { TotalSeconds: >= 0.1 } => $"{time.TotalSeconds:0.#} s",
        _ => $"{time.TotalSeconds:0.###} s",
    };
}
