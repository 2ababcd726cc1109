using k8s.Models;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Marks;
using Masterplan.Activities.Kubernetes.Workloads;
using Masterplan.Activities.Nodes.Drains;
using Masterplan.Activities.Nodes.Reboots;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Polly;

namespace Masterplan.Activities.Safeguards.Cleanup;

/// <summary>
/// Undoes the temporary changes that no run reserves. A cancel leaves them if the cluster does not answer,
/// and a restore brings back those of its backup, so later runs check for them too.
/// </summary>
internal sealed class RunCleanup(
    ClusterRegistry registry,
    DisruptionLock disruptionLock,
    ResourceLedger ledger,
    IKubernetesClients kubernetes,
    ChangeLog changes,
    RebootLock rebootLock)
{
    private static readonly ResiliencePipeline Retries = new ResiliencePipelineBuilder().AddRetry(new()
    {
        MaxRetryAttempts = 2,
        Delay = TimeSpan.Zero,
        ShouldHandle = new PredicateBuilder().Handle<Exception>(Transience.IsTransient),
    }).Build();

    public async Task CleanAsync(string run, CancellationToken cancellationToken = default)
    {
        var failures = new List<Exception>();
        foreach (var cluster in await registry.ListAsync(cancellationToken))
        {
            var uncordoning = new List<Exception>();
            await EndCordonsAsync(cluster.Name, run, _ => true, uncordoning, cancellationToken);

            // A broken cluster that the run never changed has none of its cordons.
            if (uncordoning.Count > 0
                && await registry.WasChangedByAsync(cluster.Name, run, cancellationToken))
                failures.AddRange(uncordoning);

            await TryAsync(() => ReleaseRebootLockAsync(cluster.Name, run, cancellationToken), failures);
            await TryAsync(() => ReleaseDisruptionLockAsync(cluster.Name, run, cancellationToken), failures);
        }

        if (failures.Count > 0)
            throw new AggregateException(failures);
    }

    /// <summary>The changes are recorded for the scope's run.</summary>
    internal async Task SweepAsync(
        ClusterScope scope, KubernetesApi api, IsReserved isReservedBy)
    {
        var (records, token) = (scope.Service<DrainRecords>(), scope.CancellationToken);
        var spares = await records.SparesAsync(scope.Cluster, token);
        await UnseenCommand.WaitAsync(scope, _ => true);
        foreach (var node in await api.NodesAsync(token))
        {
            var run = node.GetAnnotation(Cordon.Annotation);
            if (run is null && spares.Count == 0)
                await PendingDrain.RemoveAsync(scope, api, node);

            // The volumes of a node that is not Ready may depend on the taint beside its cordon.
            var isLeft = run is not null && node.IsReady() && !await isReservedBy(run, node.Name());
            if (isLeft && !await KeepsCordonAsync(scope.Cluster, node, token))
            {
                var change = Cordon.Removing(node.Name());
                await scope.ChangeAsync([change], () => Cordon.RemoveAsync(api, node, token));
            }
        }

        foreach (var extra in await records.ReplicasAsync(scope.Cluster, token))
        {
            if (!await isReservedBy(extra.Run))
                await ExtraReplicas.RestoreAsync(scope, api, extra);
        }

        foreach (var node in await scope.NodesAsync())
        {
            if (node is { RebootRun: { } run, MachineId: not null } && !await isReservedBy(run))
                await ReleaseRebootLockAsync(scope.Cluster, run, token);
        }
    }

    /// <summary>Lists the cordons and surge pods that the sweep removes at the end of the previewed run.</summary>
    internal static async Task PreviewAsync(
        Preview preview, IEnumerable<V1Node> nodes, IEnumerable<ExtraReplica> extras, IsReserved isReservedBy)
    {
        foreach (var extra in extras)
        {
            var change = ExtraReplicas.Removing(extra.Workload);
            if (!preview.Changes.Any(listed => listed.Data == change.Data) && !await isReservedBy(extra.Run))
                preview.Changes.Enqueue(change);
        }

        foreach (var node in nodes)
        {
            var name = node.Name();
            if (preview.IsGone(ResourceKinds.Instance, name) || preview.GetsNewMachine(name))
                continue;
            if (node.GetAnnotation(Cordon.Annotation) is not { } run)
                continue;

            // The run starts a closed machine, and waits for its node.
            var endsReady = node.IsReady() || preview.Closed.ContainsKey(name);
            if (endsReady && !await isReservedBy(run, name))
                preview.Changes.Enqueue(Cordon.Removing(name));
        }
    }

    /// <summary>The records know nothing of these changes, because they ended after the backup.</summary>
    internal async Task SweepRestoredAsync(ClusterScope scope, KubernetesApi api)
    {
        var token = scope.CancellationToken;
        var extras = await scope.Service<DrainRecords>().ReplicasAsync(scope.Cluster, token);
        foreach (var deployment in await api.ItemsAsync(ApiPath.List<V1Deployment>(), token))
        {
            var metadata = deployment["metadata"]!;
            var id = new WorkloadId(WorkloadId.Deployment, $"{metadata["namespace"]}", $"{metadata["name"]}");
            var isRecorded = extras.Any(extra => extra.Workload == id);
            if (!isRecorded && RaisedField.FindReplicas(id, deployment) is { } raised)
                await scope.ChangeAsync([ExtraReplicas.Removing(id)], () => raised.RestoreAsync(api, token));
        }

        var rows = await scope.NodesAsync();
        var rebooting = rows.Where(node => node.RebootRun is not null).Select(node => node.MachineId!);
        await rebootLock.KeepOnlyAsync(scope.Cluster, [.. rebooting], token);
    }

    /// <summary>A cancelled run has no durable waits, so a dropped connection is retried at once.</summary>
    internal static async Task TryAsync(Func<Task> giveBack, List<Exception> failures)
    {
        try
        {
            await Retries.ExecuteAsync(async _ => await giveBack());
        }
        catch (Exception exception) when (exception is not OperationCanceledException)
        {
            failures.Add(exception);
        }
    }

    internal async Task ReleaseDisruptionLockAsync(
        string cluster, string run, CancellationToken cancellationToken)
    {
        var holding = await disruptionLock.FindAsync(cluster, cancellationToken);
        if (holding is not null && DisruptionLock.IsOf(run, holding.Owner))
            await disruptionLock.ReleaseAsync(cluster, holding.Owner, cancellationToken);
    }

    public Task EndTurnAsync(string cluster, string run, string node) =>
        disruptionLock.ReleaseAsync(cluster, DisruptionLock.Turn(run, node));

    internal async Task ReleaseRebootLockAsync(
        string cluster, string run, CancellationToken cancellationToken)
    {
        var nodes = await registry.NodesAsync(cluster, cancellationToken);
        foreach (var node in nodes.Where(node => node.RebootRun == run))
        {
            await rebootLock.ReleaseAsync(cluster, node.MachineId!, cancellationToken);
            await registry.RememberAsync(
                cluster,
                node.Name,
                row => (row.RebootRun, row.RebootBegan) = (null, null),
                cancellationToken);
        }
    }

    /// <summary>The record of a vain attempt tells a later sweep that the cordon was not left on purpose.</summary>
    internal async Task EndCordonsAsync(
        string cluster, string run, Func<string, bool> isDue, List<Exception> failures, CancellationToken token)
    {
        var isDone = false;
        await TryAsync(async () => isDone = await UncordonAsync(cluster, run, node => isDue(node.Name()), token), failures);
        if (isDone)
            return;

        var left = (await changes.CordonsAsync(run, cluster, token)).Where(cordon => cordon.Value && isDue(cordon.Key));
        await changes.NoteAttemptAsync(run, cluster, left.Select(cordon => Cordon.Removing(cordon.Key)), token);
    }

    /// <summary>False if no API server is ready.</summary>
    internal async Task<bool> UncordonAsync(
        string cluster, string run, Predicate<V1Node> isDue, CancellationToken cancellationToken)
    {
        if (await FindApiServerAsync(cluster, cancellationToken) is not { } api)
            return false;

        foreach (var node in await api.NodesAsync(cancellationToken))
        {
            if (node.GetAnnotation(Cordon.Annotation) == run && isDue(node) && !await KeepsCordonAsync(cluster, node, cancellationToken))
                await Cordon.RemoveAsync(api, node, cancellationToken);
        }

        return true;
    }

    /// <summary>Leaves the cordon to the commands that may still run on the node.</summary>
    private async Task<bool> KeepsCordonAsync(string cluster, V1Node node, CancellationToken cancellationToken)
    {
        var all = await UnseenCommand.ListAsync(disruptionLock.Reservations, cluster, cancellationToken);
        var commands = all.Where(command => command.Node == node.Name()).ToList();
        foreach (var command in commands)
            (command with { IsCancelled = true, OwesUncordon = true }).Save(disruptionLock.Reservations, cluster);
        return commands.Count > 0;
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

/// <summary>Whether a run still wants its temporary change. For a cordon, the node is named.</summary>
internal delegate Task<bool> IsReserved(string run, string? cordoned = null);
