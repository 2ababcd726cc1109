namespace Masterplan.Runtime.Authoring;

/// <summary>The host's rules for the steps of a run. Without this service, a run may reach every other run.</summary>
public interface IRunRights
{
    /// <summary>The <see cref="RunStarter"/> of the runs that this run starts without waiting for them.</summary>
    string? StarterOf(WorkflowExecutionContext run);

    /// <summary>Precedes each step of a run that has a starter. Throws if the run may not execute the step.</summary>
    void AdmitStep(ActivityExecutionContext step)
    {
    }

    /// <summary>Decides which runs an event of this run may continue.</summary>
    Task<EventAudience> AdmitEventAsync(WorkflowExecutionContext run, string eventName, string? correlationId);
}

/// <param name="Runs">Null admits every run.</param>
/// <param name="Refusals">A sentence for each run that would have got the event.</param>
public sealed record EventAudience(IReadOnlyList<string>? Runs, IReadOnlyList<string> Refusals)
{
    public static EventAudience Everybody { get; } = new(Runs: null, Refusals: []);
}
