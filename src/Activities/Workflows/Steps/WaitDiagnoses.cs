namespace Masterplan.Activities.Steps;

/// <summary>Adds the likely cause to a long wait. Short waits are normal, and not worth a look at the nodes.</summary>
internal static class WaitDiagnoses
{
    /// <summary>Ports are cheap to read, so they are read once when the same wait has occurred this often.</summary>
    private const int RepeatsUntilPorts = 4;

    private static readonly TimeSpan Period = TimeSpan.FromMinutes(1);

    public static async Task<AttemptState> AddAsync(ActivityExecutionContext context, AttemptState state, bool isExpired)
    {
        var isNewWait = AttemptState.Find(context)?.Last != state.Last;
        if (isNewWait)
            state = state with { Diagnosis = "" };

        var diagnosis = context.GetService<IWaitDiagnosis>();
        if (diagnosis is null)
            return state;

        var isDue = isExpired || state.Spent >= state.DiagnosedAt + Period;
        if (isDue || state.BusyPorts.Length > 0 || state.Repeats == RepeatsUntilPorts)
            state = state with { BusyPorts = await diagnosis.ReadPortsAsync(context, state.Last, context.CancellationToken) };
        if (!isDue)
            return state;

        // A crashing container runs at times, so a look without a result keeps the earlier diagnosis.
        var found = await diagnosis.ReadAsync(context, state.Last, context.CancellationToken);
        if (found.Length > 0)
            state = state with { Diagnosis = found };

        return state with { DiagnosedAt = state.Spent };
    }

    /// <summary>For the incident at the deadline. A busy port comes first, because a server continues the run when it is free.</summary>
    public static async Task<Exception?> CauseAsync(ActivityExecutionContext context, AttemptResult attempt)
    {
        var waiting = attempt.Progress.Waiting;
        var diagnosis = context.GetService<IWaitDiagnosis>();
        if (diagnosis is null || !await diagnosis.HasBusyPortAsync(context, waiting, context.CancellationToken))
            return attempt.Cause;

        return new NotYetException(waiting) { Cause = Causes.EtcdPortBusy };
    }
}

/// <summary>Explains why a step has been waiting for long.</summary>
internal interface IWaitDiagnosis
{
    /// <summary>Empty if nothing was found. Throws only if the step is cancelled.</summary>
    Task<string> ReadAsync(ActivityExecutionContext context, string waiting, CancellationToken cancellationToken);

    /// <summary>Names the ports of etcd that other processes hold. Empty if there are none.</summary>
    Task<string> ReadPortsAsync(ActivityExecutionContext context, string waiting, CancellationToken cancellationToken);

    /// <summary>Also true for a port that the wait's own text names.</summary>
    Task<bool> HasBusyPortAsync(ActivityExecutionContext context, string waiting, CancellationToken cancellationToken);
}
