using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Safeguards.Cleanup;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Runtime.Execution;
using Masterplan.Runtime.Runs;

namespace Masterplan.Operations.Runs.Reservations;

/// <summary>Ends the cordons and locks of a body that has ended early, unless the rest of its run has asked for them too.</summary>
internal sealed class BodyEnds(
    IServiceProvider services, IWorkflowInstances instances, ReservationBook reservations, DrainLeftovers leftovers)
    : IAbandonedBodyHandler
{
    /// <summary>Resolved on use: it needs node connections, which a host without a cloud lacks.</summary>
    private RunCleanup Cleanup => services.GetRequiredService<RunCleanup>();

    public async Task ReleaseAsync(EndedBody body)
    {
        var run = await instances.GetAsync(CallingRun.Of(body.Root));
        var known = await services.GetRequiredService<ClusterRegistry>().ListAsync(CancellationToken.None);
        var failures = new List<Exception>();
        foreach (var cluster in known.Select(one => one.Name).Where(name => name == run.CorrelationId || run.Tags.Contains(name)))
            await ReleaseAsync(body, run.Id, cluster, failures);

        if (failures.Count > 0)
            throw new AggregateException(failures);
    }

    private async Task ReleaseAsync(EndedBody body, string run, string cluster, List<Exception> failures)
    {
        var (instance, token) = (body.Root.WorkflowExecutionContext.Id, CancellationToken.None);
        var noted = new BodyReservations(body.Root, cluster);

        // A child that is part of its parent's run cannot see what the parent has asked for.
        var isWholeRun = instance == run;
        await Cleanup.EndCordonsAsync(cluster, run, Ends, failures, token);
        foreach (var drain in DrainReservation.Of(reservations, cluster).Where(drain => drain.Run == run && Ends(drain.Node)))
            await leftovers.UndoDrainAsync(cluster, drain.Node, token);
        foreach (var work in await NodeReservation.ListAsync(reservations, cluster, token))
        {
            if (isWholeRun && work.Holder == instance && !body.BusySubjects.Contains(work.Node))
                work.End(reservations, cluster);
        }

        if (Ends(BodyReservations.RebootLock))
            await RunCleanup.TryAsync(() => Cleanup.ReleaseRebootLockAsync(cluster, run, token), failures);
        if (isWholeRun && Ends(BodyReservations.Lock))
            await Cleanup.ReleaseDisruptionLockAsync(cluster, run, token);
        noted.ForgetBody(body.Owner);

        bool Ends(string reservation) =>
            (isWholeRun && body.Owner == body.Root.Id) || (noted.IsOnlyOf(body.Owner, reservation) ?? (isWholeRun && !body.HasOtherCalls));
    }
}
