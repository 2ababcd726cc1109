using Masterplan.Operations.Access;
using Masterplan.Runtime.Execution;
using Masterplan.Runtime.Runs;

namespace Masterplan.Operations.Runs.Reservations;

/// <summary>A recovery repeats its cancel until the run has ended. It cannot wait long for a clean-up.</summary>
internal sealed class OwnCancels(IWorkflowInstances instances, IWorkflowRuntime runtime, AuditLog audit)
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    public async Task CancelAsync(string run, CancellationToken token)
    {
        var filter = new JournalFilter { EventNames = [IAbandonedBodyHandler.EndingEvent] };
        var endings = await instances.JournalAsync(run, filter, cancellationToken: token);
        if (endings.Items is not [var began, ..] || audit.Now - began.Timestamp < Patience)
        {
            await runtime.CancelAsync(run, token);
            return;
        }

        var cluster = RunLine.ClusterOf(await instances.GetAsync(run, token)) ?? "";
        await audit.AroundStartAsync("masterplan", RunAction.ForceCancel.Audited, cluster, ForceAsync, "Another run has priority.");

        async Task<string> ForceAsync()
        {
            await runtime.ForceCancelAsync(run, token);
            return run;
        }
    }
}
