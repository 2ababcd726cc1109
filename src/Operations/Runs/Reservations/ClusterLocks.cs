using Masterplan.Activities.Nodes.Reboots;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Runs;

namespace Masterplan.Operations.Runs.Reservations;

internal sealed class ClusterLocks(
    IServiceProvider services,
    DisruptionLock disruptionLock,
    IWorkflowInstances instances)
{
    /// <summary>The holder is a run (disruption lock) or a machine (reboot lock).</summary>
    public async Task ReleaseAsync(string cluster, string holder, CancellationToken cancellationToken)
    {
        var holding = await disruptionLock.FindAsync(cluster, cancellationToken);
        if (holding?.Owner is not { } owner || !DisruptionLock.IsOf(holder, owner))
        {
            await ReleaseRebootLockAsync(cluster, holder, cancellationToken);
            return;
        }

        var run = owner.Split('/')[0];
        if (await instances.FindAsync(run, cancellationToken) is { FinishedAt: null })
        {
            var problem = $"Run '{run}' holds it and is still under way. "
                + $"To stop the run and release the lock, use `masterplan runs cancel {run}`.";
            throw new ConfigurationException($"The disruption lock of cluster '{cluster}'", "", problem);
        }

        await disruptionLock.ReleaseAsync(cluster, owner, cancellationToken);
    }

    /// <summary>
    /// The lock is resolved on use, because it needs node connections, which a host without a cloud does not have.
    /// </summary>
    public Task ReleaseRebootLockAsync(string cluster, string machine, CancellationToken cancellationToken) =>
        services.GetRequiredService<RebootLock>().ReleaseAsync(cluster, machine, cancellationToken);
}
