using System.Text.Json.Serialization;

namespace Masterplan.Activities.Workflows.Steps;

/// <summary>The stored history of a step's attempts. Suspended runs contain it as JSON, so its fields must keep their names.</summary>
/// <param name="Spent">In the cloud's time, without the time in which the host was down or the run was paused.</param>
/// <param name="Failures">In a row.</param>
/// <param name="Waits">In a row, and for the same reason.</param>
/// <param name="Last">The latest error or reason to wait.</param>
internal sealed record AttemptState(TimeSpan Spent, int Failures, int Waits, string Last)
{
    private static readonly JsonProperty<AttemptState> Property = new("Attempts");

    /// <summary>The number of the current attempt. Only a failure ends an attempt; a wait is part of it.</summary>
    public int Attempt { get; init; } = 1;

    /// <summary>The machines that the step needs, and that are stopped, deleted or silent.</summary>
    public string LostMachines { get; init; } = "";

    public string Diagnosis { get; init; } = "";

    public string BusyPorts { get; init; } = "";

    public TimeSpan DiagnosedAt { get; init; }

    /// <summary>The deadline counts from this value of Spent.</summary>
    public TimeSpan ItemBeganAt { get; init; }

    [JsonIgnore]
    public TimeSpan SpentOnItem => Spent - ItemBeganAt;

    [JsonIgnore]
    public int Repeats => Math.Max(Failures, Waits);

    [JsonIgnore]
    public string Shown
    {
        get
        {
            var causes = string.Join(' ', new[] { LostMachines, BusyPorts, Diagnosis }.Where(cause => cause.Length > 0));
            if (causes.Length == 0)
                return Last;

            return $"{Last.TrimEnd('.')}. {causes}";
        }
    }

    public static AttemptState Of(ActivityExecutionContext context) => Find(context) ?? new(TimeSpan.Zero, Failures: 0, Waits: 0, Last: "");

    /// <summary>Null during the step's first attempt.</summary>
    public static AttemptState? Find(ActivityExecutionContext context) => context.Get(Property);

    public void Store(ActivityExecutionContext context) => context.Set(Property, this);

    /// <summary>Counts an attempt that has failed or has to wait.</summary>
    public AttemptState After(AttemptResult attempt)
    {
        var reason = attempt.Progress.Waiting;
        if (attempt.HasFailed)
            return this with { Failures = Failures + 1, Waits = 0, Last = reason };
        if (reason == Last)
            return this with { Failures = 0, Waits = Waits + 1 };

        // A new reason means progress, and more may follow soon. So the backoff starts again.
        return this with { Failures = 0, Waits = 1, Last = reason };
    }

    /// <summary>The state with which the step continues after the delay.</summary>
    public AttemptState Next(AttemptResult attempt, TimeSpan delay)
    {
        if (attempt.HasFailed)
            return this with { Spent = Spent + delay, Attempt = Attempt + 1 };

        return this with { Spent = Spent + delay };
    }
}

/// <summary>An attempt is done, has to wait, or has failed with a transient fault.</summary>
internal sealed record AttemptResult(Progress Progress, Exception? Fault = null)
{
    public bool IsDone => Progress.IsDone;

    public bool HasFailed => Fault is not null;

    public Cause Cause => Causes.Of(Fault ?? NotYetException.Of(Progress));

    public static AttemptResult Failed(Exception fault) => new(Progress.NotYet(fault.Message), fault);
}
