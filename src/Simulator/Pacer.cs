namespace Masterplan.Simulator;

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

    private ITimer? _tick;
    private bool _isInterrupted;

    /// <summary>Does this as soon as nothing executes, instead of at the next second.</summary>
    public void Interrupt(Func<Task> act)
    {
        scene.Agenda.After(TimeSpan.Zero, act);
        _isInterrupted = true;
        _tick?.Change(TimeSpan.Zero, Timeout.InfiniteTimeSpan);
    }

    public void EndIfBroken()
    {
        if (scene.Violation is not null || scene.Now > scene.Setup.EndsAt)
            throw new EndOfHistoryException();
    }

    /// <summary>Stays awake until the condition holds, for this long at most.</summary>
    public async Task StayAsync(TimeSpan longest, Func<bool>? until = null)
    {
        var end = scene.Now + longest;
        while (scene.Now < end && until?.Invoke() != true)
        {
            await TickAsync();
            await scene.Agenda.DoDueAsync();
            look();
            EndIfBroken();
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

    private async Task TickAsync()
    {
        var due = new TaskCompletionSource();
        var delay = TimeSpan.FromSeconds(_isInterrupted ? 0 : 1);
        _tick = scene.Clock.CreateTimer(_ => due.TrySetResult(), null, delay, Timeout.InfiniteTimeSpan);
        await using (_tick)
            await due.Task;
        _isInterrupted = false;
        scene.Setup.CancellationToken.ThrowIfCancellationRequested();
    }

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
