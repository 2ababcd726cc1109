namespace Masterplan.Activities.Workflows.Steps;

/// <summary>Adds the likely cause to a long wait. Short waits are normal, and not worth a look at the nodes.</summary>
internal static class WaitDiagnoses
{
    /// <summary>Ports are cheap to read, so they are read once when the same wait has occurred this often.</summary>
    private const int RepeatsUntilPorts = 4;

    /// <summary>A sound machine rarely drops this many connections in a row.</summary>
    private const int FailuresUntilMachines = 3;

    private static readonly TimeSpan Period = TimeSpan.FromMinutes(1);

    public static async Task<DiagnosedWait> AddAsync(ActivityExecutionContext context, AttemptState state, Cause cause, bool isExpired)
    {
        var isNewWait = AttemptState.Find(context)?.Last != state.Last;
        if (isNewWait)
            state = state with { Diagnosis = "" };

        var diagnosis = context.GetService<IWaitDiagnosis>();
        if (diagnosis is null)
            return new(state, cause);

        var isDue = isExpired || state.Spent >= state.DiagnosedAt + Period;
        var mayBeLost = state.Failures == FailuresUntilMachines || (isNewWait && state.LostMachines.Length > 0);
        var isOfUnknownCause = cause is Cause.Other && state.Failures == 0;
        if ((isDue || mayBeLost) && !isOfUnknownCause)
        {
            var lost = await diagnosis.FindLostMachinesAsync(context, cause);
            state = state with { LostMachines = lost?.Text ?? "" };
            if (lost?.Cause is not null)
                return new(state with { BusyPorts = "", Diagnosis = "", DiagnosedAt = state.Spent }, lost.Cause, lost.IsFinal);
        }

        var wait = new DiagnosedWait(state, cause);
        if (isDue || state.BusyPorts.Length > 0 || state.Repeats == RepeatsUntilPorts)
            wait = await WithPortsAsync(context, diagnosis, wait);
        if (isDue)
            wait = wait with { State = await WithLogsAsync(context, diagnosis, wait.State, cause) };

        return wait;
    }

    /// <summary>A busy port becomes the cause, because a server continues the run when it is free.</summary>
    private static async Task<DiagnosedWait> WithPortsAsync(ActivityExecutionContext context, IWaitDiagnosis diagnosis, DiagnosedWait wait)
    {
        var ports = await diagnosis.FindBusyPortsAsync(context, wait.Cause);
        var state = wait.State with { BusyPorts = string.Join(' ', ports.Select(port => port.Text)) };
        return new(state, ports.Count > 0 ? new Cause.EtcdPortBusy(ports[0].Node) : wait.Cause);
    }

    private static async Task<AttemptState> WithLogsAsync(
        ActivityExecutionContext context, IWaitDiagnosis diagnosis, AttemptState state, Cause cause)
    {
        // A crashing container runs at times, so a look without a result keeps the earlier diagnosis.
        var found = await diagnosis.ReadLogsAsync(context, cause);
        if (found.Length > 0)
            state = state with { Diagnosis = found };

        return state with { DiagnosedAt = state.Spent };
    }
}

/// <summary>If the cause is final, more waiting cannot help.</summary>
internal sealed record DiagnosedWait(AttemptState State, Cause Cause, bool IsFinal = false);

/// <summary>The cause is null if these machines may have nothing to do with the wait.</summary>
internal sealed record LostMachines(string Text, Cause? Cause = null, bool IsFinal = false);

/// <summary>Explains why a step has been waiting for long. Its methods throw only if the step is cancelled.</summary>
internal interface IWaitDiagnosis
{
    /// <summary>Null if every machine that may matter answers.</summary>
    Task<LostMachines?> FindLostMachinesAsync(ActivityExecutionContext context, Cause cause);

    /// <summary>The ports of etcd that other processes hold.</summary>
    Task<IReadOnlyList<(string Node, string Text)>> FindBusyPortsAsync(ActivityExecutionContext context, Cause cause);

    /// <summary>Empty if nothing was found.</summary>
    Task<string> ReadLogsAsync(ActivityExecutionContext context, Cause cause);
}
