using k8s.Models;
using Masterplan.Activities.Backups.Drills;
using Masterplan.Activities.Certificates.Rotation;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Marks;
using Masterplan.Activities.Nodes.Drains;
using Masterplan.Activities.Safeguards.Cleanup;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Operations.Catalog;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Execution;
using Masterplan.Runtime.Runs;

namespace Masterplan.Operations.Runs.Reservations;

/// <summary>Ends a run's reservations with the run, and starts the cleanup. No workflow can lack it.</summary>
internal sealed class RunEnds(
    IServiceProvider services,
    IWorkflowInstances instances,
    ClusterRegistry registry,
    ReservationBook reservations,
    RecordWriter writer,
    DisruptionLock locks,
    DrainLeftovers leftovers,
    ChangeLog changes,
    ILogger<RunEnds> log)
    : IWorkflowCancellationHandler, IActivitySkipHandler, IUnreservedChanges
{
    /// <summary>Resolved on use: it needs node connections, which a host without a cloud lacks.</summary>
    private RunCleanup Cleanup => services.GetRequiredService<RunCleanup>();

    public async Task OnCancellingAsync(WorkflowInstance instance, CancellationToken cancellationToken)
    {
        await NodeReservation.EndAllAsync(writer, instance.Id, cancellationToken);
        if (!MayHoldLocks(instance))
        {
            await UndoChildAsync(instance, cancellationToken);

            // A user's child without the input "Run" takes the lock in its own name.
            if (await locks.IsHeldByAsync(instance.Id, cancellationToken))
                await Cleanup.CleanAsync(instance.Id, cancellationToken);
            return;
        }

        try
        {
            await services.GetRequiredService<CopyPlaces>().CleanAsync(instance.Id, cancellationToken);
            await Cleanup.CleanAsync(instance.Id, cancellationToken);
        }
        finally
        {
            await UndoDrainsAsync(instance, cancellationToken);
        }
    }

    public async Task OnEndingAsync(WorkflowInstance instance, CancellationToken cancellationToken)
    {
        var holdsLock = MayHoldLocks(instance) && await locks.IsHeldByAsync(instance.Id, cancellationToken);
        var isOfNode = instance is { ParentInstanceId: not null, Name: not null };
        if (isOfNode)
            await NodeReservation.EndAllAsync(writer, instance.Id, cancellationToken);
        try
        {
            if (holdsLock)
                await Cleanup.CleanAsync(instance.Id, cancellationToken);
        }
        finally
        {
            if (MayHoldLocks(instance))
                await UndoDrainsAsync(instance, cancellationToken);
        }

        // Each part of an apply has swept.
        var sweeps = IsOurs(instance) && Sweeps(instance.DefinitionId) && !instance.Does(Duties.ApplySpec);
        if (sweeps && instance.CorrelationId is { } cluster)
        {
            ControlPlaneReservation.Release(reservations, cluster, instance.Id);
            await TryAsync(cluster, SweepAsync(instance, cluster, cancellationToken), cancellationToken);
        }
    }

    /// <summary>A skipped step releases the turn that its node had at the disruption lock.</summary>
    public async Task OnSkippingAsync(ActivityExecutionContext context)
    {
        var cluster = context.GetWorkflowInput<string>("Cluster");
        if (!string.IsNullOrEmpty(cluster) && context.GetWorkflowInput<string>("Node") is [_, ..] node)
            await Cleanup.EndTurnAsync(cluster, CallingRun.Of(context), node);
    }

    public async Task UndoAsync(ClusterScope scope)
    {
        var api = await scope.AnyApiServerAsync();
        await Cleanup.SweepAsync(scope, api, (run, node) => IsReservedInAsync(scope.Cluster, run, node, scope.CancellationToken));
    }

    /// <summary>A user's own workflow may succeed and leave a node cordoned on purpose.</summary>
    public async Task<bool> IsReservedAsync(string id, CancellationToken cancellationToken)
    {
        if (await instances.FindAsync(id, cancellationToken) is not { } run)
            return false;

        return run.FinishedAt is null || (!IsOurs(run) && run.SubStatus == WorkflowSubStatus.Finished);
    }

    public async Task PreviewAsync(string workflow, Preview preview, CancellationToken token)
    {
        if (Sweeps(workflow) && preview.Stored is { } stored && !preview.Unreached.ContainsKey(Preview.Api))
            await TryAsync(stored.Name, ListAsync(stored), token);

        async Task ListAsync(ClusterSpec spec)
        {
            var scope = new ClusterScope(services, run: "", new(spec), token);
            if (await scope.FindApiServerAsync() is not { } api)
                return;

            var nodes = await api.NodesAsync(token);
            var extras = await scope.Service<DrainRecords>().ReplicasAsync(spec.Name, token);
            await RunCleanup.PreviewAsync(preview, nodes, extras, (run, node) => IsReservedInAsync(spec.Name, run, node, token));
        }
    }

    /// <summary>A backup from the middle of a run has cordons that the run has removed before its end.</summary>
    private async Task<bool> IsReservedInAsync(string cluster, string id, string? cordoned, CancellationToken token)
    {
        if (!await IsReservedAsync(id, token))
            return false;

        var run = await instances.FindAsync(id, token);
        if (run is { FinishedAt: not null } && cordoned is not null)
        {
            var cordons = await changes.CordonsAsync(id, cluster, token);
            if (!cordons.GetValueOrDefault(cordoned, true))
                return false;
        }

        return LastRestore.Find(reservations, cluster)?.HasUndone(run?.FinishedAt) != true;
    }

    private static bool IsOurs(WorkflowInstance run) => ClusterWorkflows.Ids.Contains(run.DefinitionId);

    /// <summary>A child shares the locks of its parent, unless it was dispatched for a cluster.</summary>
    private static bool MayHoldLocks(WorkflowInstance run) =>
        run.IsRoot || (run.CorrelationId is not null && IsOurs(run));

    private static bool Sweeps(string workflow)
    {
        var footprint = ClusterWorkflows.FootprintOf(workflow);
        return footprint.IsInBackground || footprint.Reach is Reach.Disruptive or Reach.Alone;
    }

    private async Task TryAsync(string cluster, Task sweep, CancellationToken token)
    {
        try
        {
            await sweep;
        }
        catch (Exception fault) when (ClusterFaults.IsOfOneCluster(fault, token))
        {
            log.LogInformation("A later run cleans up '{Cluster}': {Message}", cluster, fault.Message);
        }
    }

    private async Task SweepAsync(WorkflowInstance ending, string cluster, CancellationToken token)
    {
        var plan = await registry.PlanAsync(cluster, token);
        var scope = new ClusterScope(services, ending.Id, plan, token);
        if (await scope.FindApiServerAsync() is not { } api)
            return;

        await Cleanup.SweepAsync(scope, api, IsReservedByAnotherAsync);
        if (ending.Does(Duties.RestoreData))
        {
            await DropOldTrust.DropAsync(scope);
            await Cleanup.SweepRestoredAsync(scope, api);
        }

        async Task<bool> IsReservedByAnotherAsync(string run, string? cordoned) =>
            run != ending.Id && await IsReservedInAsync(cluster, run, cordoned, token);
    }

    /// <summary>An ending run cannot wait for pods and instances, so another run removes the rest.</summary>
    private async Task UndoDrainsAsync(WorkflowInstance run, CancellationToken token)
    {
        if (UsersRuns.Includes(run))
            run = await instances.GetAsync(run.Id, token);

        var mayHaveCancelledCleanup = ClusterWorkflows.FootprintOf(run.DefinitionId).Takes != Parts.None;
        foreach (var cluster in run.Tags.Append(run.CorrelationId).OfType<string>().Distinct())
        {
            await NodeReservation.EndAllAsync(writer, run.Id, token);
            var isUndone = await leftovers.TryUndoAsync(cluster, run.Id, token);
            if (isUndone && !(mayHaveCancelledCleanup && await leftovers.HasSparesAsync(cluster, token)))
                continue;

            var name = $"{WorkflowIds.DrainCleanup} {cluster}";
            var request = new StartRequest(WorkflowIds.DrainCleanup)
            {
                Input = { [RunInput.ClusterName] = cluster },
                CorrelationId = cluster,
                Name = name,
                IdempotencyKey = $"{name} after {run.Id}",
            };
            await services.GetRequiredService<IOwedRuns>().StartOwedAsync(request, token);
        }
    }

    /// <summary>
    /// A child is cancelled beside its parent, so its last attempt may add a cordon, replica or lock
    /// after the parent's cleanup.
    /// </summary>
    private async Task UndoChildAsync(WorkflowInstance child, CancellationToken token)
    {
        var input = (await instances.GetAsync(child.Id, token)).Input;
        if (!input.TryGetValue("Node", out var typed) || !input.TryGetValue("Cluster", out var named))
            return;

        var cluster = $"{named}";
        var name = NodeNames.InFull(cluster, $"{typed}");
        await leftovers.UndoDrainAsync(cluster, name, token);
        if (input.GetValueOrDefault("Run")?.ToString() is not { } run)
            return;

        if (await changes.TimesAsync(run, Cordon.Adding(name), token) > 0)
            await Cleanup.UncordonAsync(cluster, run, node => node.Name() == name && node.IsReady(), token);

        await Cleanup.ReleaseRebootLockAsync(cluster, run, token);
    }
}
