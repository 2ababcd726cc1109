using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Workflows.Hooks;

/// <summary>Starts the workflows of hooks, each as a run of its own. An Elsa server has none.</summary>
internal interface IHookRuns
{
    /// <summary>Throws <see cref="ConfigurationException"/> if a chosen hook would not start.</summary>
    Task CheckAsync(ClusterSpec spec, Func<HookSpec, bool> isChosen, CancellationToken token);

    Task<string?> FindAsync(string key, CancellationToken token);

    /// <summary>Starts the reservation's current call.</summary>
    Task<OperationStart> StartAsync(OwedHook owed, CancellationToken token);

    /// <summary>Starts the run that waits for a phase in place of the turn, unless that run exists.</summary>
    Task DetachAsync(OwedHook owed, string phase, CancellationToken token);

    /// <summary>Whether the run that <see cref="DetachAsync"/> started is still working.</summary>
    Task<bool> IsWorkingAsync(OwedHook owed, string phase, CancellationToken token);

    /// <summary>Whether this instance is the run of a hook, or was started by such a run.</summary>
    Task<bool> IsInHookAsync(string instance, CancellationToken token);
}

internal sealed class HookException(string message)
    : MasterplanException(message, isTransient: false, exitCode: 15)
{
    private protected override Cause UsualCause => new Cause.HookFails();
}
