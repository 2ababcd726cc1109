namespace Masterplan.Host.Simulation;

/// <summary>
/// Lets time pass: step by step while something happens, and in sleeps of the whole world while nothing does.
/// </summary>
internal sealed class Pacer(Scene scene, Action look)
{
    /// <summary>
    /// After a change, the checks that run every minute need this long to notice it, and to start a repair.
    /// </summary>
    private static readonly TimeSpan Alert = TimeSpan.FromMinutes(8);

    /// <summary>
    /// Schedules that were missed start at once, and their runs for the cluster within this time.
    /// </summary>
    private static readonly TimeSpan Waking = TimeSpan.FromSeconds(20);

    private static readonly TimeSpan LongestWork = TimeSpan.FromHours(12);

    /// <summary>Stays awake until the condition holds, for this long at most.</summary>
    public async Task StayAsync(TimeSpan longest, Func<bool>? until = null)
    {
        var end = scene.Now + longest;
        while (scene.Now < end && until?.Invoke() != true)
        {
            await Task.Delay(TimeSpan.FromSeconds(1), scene.Clock, scene.Setup.CancellationToken);
            await scene.Agenda.DoDueAsync();
            look();
            if (scene.Violation is not null || scene.Now > scene.Setup.EndsAt)
                throw new EndOfHistoryException();
        }
    }

    /// <summary>Returns when every run has ended, is suspended, or waits for a time or a person.</summary>
    public async Task FinishWorkAsync()
    {
        await StayAsync(Waking);
        await StayAsync(LongestWork, () => !scene.Runs.IsAnyWorking);
        if (scene.Host.IsRunning && await scene.Host.FindPlanAsync() is { } plan)
            scene.Plan = plan;
    }

    /// <summary>
    /// Sleeps until this time, or until the agenda has something. Then it lets the runs work that were due.
    /// </summary>
    public async Task SleepAsync(DateTimeOffset until, bool finishes = true)
    {
        var alertUntil = AlertUntil();
        if (scene.Now < alertUntil)
        {
            await StayAsync(Earlier(alertUntil, until) - scene.Now);
        }
        else
        {
            await StayAsync(LongestWork, () => scene.Network.IsQuiet && !scene.Runs.IsAnyWorking);
            var wake = Earlier(until, scene.Agenda.Next);
            if (wake > scene.Now)
                scene.Clock.Sleep(wake - scene.Now);
        }

        await (finishes ? FinishWorkAsync() : StayAsync(Waking));
    }

    public static DateTimeOffset Earlier(DateTimeOffset one, DateTimeOffset other) => one < other ? one : other;

    /// <summary>A run that stops may have kept a repair waiting, so that counts as a change too.</summary>
    private DateTimeOffset AlertUntil()
    {
        var (changed, stopped) = (scene.Story.LastChange, scene.Runs.LastStop);
        if (scene.World.Nodes().All(scene.IsWell))
            return changed + Waking;

        return (changed > stopped ? changed : stopped) + Alert;
    }
}

internal sealed class EndOfHistoryException : Exception;
