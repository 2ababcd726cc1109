using Masterplan.Activities.Etcd;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Drain;
using Masterplan.Activities.Records;
using Masterplan.Activities.Steps;

namespace Masterplan.Activities.Lifecycle;

public sealed class RunCleanup(
    ClusterRegistry registry,
    DisruptionLock disruptionLock,
    ResourceLedger ledger,
    IKubernetesClients kubernetes,
    RebootLock rebootLock)
{
    private const int Tries = 3;

    public async Task CleanAsync(string run, CancellationToken cancellationToken = default)
    {
        var failures = new List<Exception>();
        foreach (var cluster in await registry.ListAsync(cancellationToken))
        {
            var uncordoning = new List<Exception>();
            await TryAsync(() => UncordonAsync(cluster.Name, run, cancellationToken), uncordoning);

            // A broken cluster that the run never changed has none of its cordons.
            if (uncordoning.Count > 0 && await registry.WasChangedByAsync(cluster.Name, run, cancellationToken))
                failures.AddRange(uncordoning);

            await TryAsync(() => ReleaseRebootLockAsync(cluster.Name, run, cancellationToken), failures);
            await TryAsync(() => ReleaseDisruptionLockAsync(cluster.Name, run, cancellationToken), failures);
        }

        if (failures.Count > 0)
            throw new AggregateException(failures);
    }

    /// <summary>A cancelled run has no durable waits, so a dropped connection is retried at once.</summary>
    private static async Task TryAsync(Func<Task> giveBack, List<Exception> failures)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                await giveBack();
                return;
            }
            catch (Exception exception) when (Transience.IsTransient(exception) && attempt < Tries)
            {
                // The next attempt may succeed.
            }
            catch (Exception exception) when (exception is not OperationCanceledException)
            {
                failures.Add(exception);
                return;
            }
        }
    }

    private async Task ReleaseDisruptionLockAsync(string cluster, string run, CancellationToken cancellationToken)
    {
        var holding = await disruptionLock.FindAsync(cluster, cancellationToken);
        if (holding is not null && DisruptionLock.IsOf(run, holding.Owner))
            await disruptionLock.ReleaseAsync(cluster, holding.Owner, cancellationToken);
    }

    public Task EndTurnAsync(string cluster, string run, string node) =>
        disruptionLock.ReleaseAsync(cluster, DisruptionLock.Turn(run, node));

    internal async Task ReleaseRebootLockAsync(string cluster, string run, CancellationToken cancellationToken)
    {
        var nodes = await registry.NodesAsync(cluster, cancellationToken);
        foreach (var node in nodes.Where(node => node.RebootRun == run))
        {
            await rebootLock.ReleaseAsync(cluster, node.MachineId!, cancellationToken);
            await registry.RememberAsync(
                cluster, node.Name, row => (row.RebootRun, row.RebootBegan) = (null, null), cancellationToken);
        }
    }

    private async Task UncordonAsync(string cluster, string run, CancellationToken cancellationToken)
    {
        if (await FindApiServerAsync(cluster, cancellationToken) is not { } api)
            return;

        foreach (var node in await api.NodesAsync(cancellationToken))
        {
            if (node.Metadata.Annotations?.TryGetValue(Cordon.Annotation, out var owner) == true && owner == run)
                await Cordon.RemoveAsync(api, node, cancellationToken);
        }
    }

    private async Task<KubernetesApi?> FindApiServerAsync(string cluster, CancellationToken cancellationToken)
    {
        try
        {
            var plan = await registry.PlanAsync(cluster, cancellationToken);
            var held = await ledger.ListAsync(cluster, cancellationToken);
            return await kubernetes.FindReadyAsync(plan, held, cancellationToken);
        }
        catch (KubernetesException)
        {
            // The cluster has no certificates yet, so no run cordoned a node.
            return null;
        }
    }
}
