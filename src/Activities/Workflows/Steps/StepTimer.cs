using System.Runtime.CompilerServices;

namespace Masterplan.Activities.Workflows.Steps;

/// <summary>
/// Measures a part of a step across its attempts. The start is stored in a property of the step, so it survives the host.
/// A timer belongs to one event, such as a restart. If that event happens again in the same step, restart or reset the timer.
/// </summary>
/// <remarks>One step may change several nodes side by side, so each access locks the context.</remarks>
internal sealed class StepTimer(ActivityExecutionContext context, string property)
{
    private readonly StepProperty<string> _start = new(property);

    public bool IsRunning => FindStart() is not null;

    /// <summary>Zero if the timer is not running.</summary>
    public TimeSpan Elapsed
    {
        get
        {
            var start = FindStart();
            if (start is null)
                return TimeSpan.Zero;

            return Now - start.Value;
        }
    }

    private TimeSpan Now
    {
        get
        {
            lock (context)
                return StepClock.Now(context);
        }
    }

    /// <summary>Starts the timer unless it is running, and returns the time since its start.</summary>
    public TimeSpan Measure()
    {
        // A negative time is from before a retry, which has set the step's clock back to zero.
        if (IsRunning && Elapsed >= TimeSpan.Zero)
            return Elapsed;

        Restart();
        return TimeSpan.Zero;
    }

    public void Restart() => Store($"{Now:c}");

    /// <summary>Stops the timer. The next <see cref="Measure"/> starts at zero.</summary>
    public void Reset()
    {
        if (IsRunning)
            Store("");
    }

    private TimeSpan? FindStart()
    {
        var stored = context.Get(_start);
        if (string.IsNullOrEmpty(stored))
            return null;

        return TimeSpan.Parse(stored, CultureInfo.InvariantCulture);
    }

    private void Store(string start) => context.Set(_start, start);
}

/// <summary>A step's own time. It stands still while the host is down or the run is paused.</summary>
internal static class StepClock
{
    private static readonly ConditionalWeakTable<ActivityExecutionContext, StrongBox<long>> AttemptStarts = [];

    /// <summary>Includes the current attempt, in which a download or the interlock may have taken minutes.</summary>
    public static TimeSpan Now(ActivityExecutionContext context)
    {
        var spent = AttemptState.Of(context).Spent;
        if (!AttemptStarts.TryGetValue(context, out var start))
            return spent;

        return spent + Tempo.Of(context).CostOf(ClockOf(context).GetElapsedTime(start.Value));
    }

    public static void BeginAttempt(ActivityExecutionContext context) =>
        AttemptStarts.AddOrUpdate(context, new(ClockOf(context).GetTimestamp()));

    /// <summary>Returns the step's time at the end of the attempt.</summary>
    public static TimeSpan EndAttempt(ActivityExecutionContext context)
    {
        var end = Now(context);
        AttemptStarts.Remove(context);
        return end;
    }

    private static TimeProvider ClockOf(ActivityExecutionContext context) => context.GetRequiredService<TimeProvider>();
}
