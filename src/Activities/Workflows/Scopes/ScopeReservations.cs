using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Workflows.Scopes;

/// <summary>How steps ask the arbiter.</summary>
internal static class ScopeReservations
{
    public static async Task<Situation> SituationAsync(this ClusterScope scope)
    {
        var runs = await scope.ActiveRunsAsync();
        var nodes = await scope.NodesAsync();
        return Situation.Of(runs, scope.Plan, nodes, scope.Service<ReservationBook>(), scope.Clock.GetUtcNow());
    }

    public static async Task<Verdict> AskAsync(this ClusterScope scope, Request request) =>
        Arbiter.Decide(request, await scope.SituationAsync());

    /// <summary>That of the step's own run. A run that the arbiter does not know counts as routine.</summary>
    public static async Task<Footprint> FootprintAsync(this ClusterScope scope)
    {
        if (scope.PlannedFootprint is { } planned)
            return planned;

        var runs = await scope.ActiveRunsAsync();
        var own = runs.FirstOrDefault(run => run.Id == scope.Run);
        return own?.Footprint ?? Footprint.Routine;
    }

    /// <summary>Takes demo-worker-1 or worker-1.</summary>
    public static Task ReserveNodeAsync(this ClusterScope scope, string node)
    {
        var name = scope.Plan.FindNode($"{scope.Cluster}-{node}")?.Name ?? node;
        var reservation = new NodeReservation(scope.Context.WorkflowExecutionContext.Id, name);
        var (reservations, writer) = (scope.Service<ReservationBook>(), scope.Service<RecordWriter>());
        return scope.SideEffectAsync(() => reservation.TakeAsync(reservations, writer, scope.Cluster, scope.CancellationToken));
    }

    /// <summary>Takes the disruption lock, also from a run that lends it. Returns its holder.</summary>
    public static async Task<LockHolding> TakeLockAsync(this ClusterScope scope, string owner, string purpose)
    {
        var (locks, token) = (scope.DisruptionLock, scope.CancellationToken);
        var isHeldUp = scope.IsInStep && Freeze.Holds(scope.Context);
        if (isHeldUp || !await locks.IsHeldByAsync(scope.Run, token))
            await Freeze.PassAsync(scope);

        BodyReservations.Of(scope)?.Note(BodyReservations.Lock);
        var holding = await locks.TakeAsync(scope.Cluster, owner, purpose, token);
        if (DisruptionLock.RunOf(holding.Owner) == scope.Run)
            return holding;

        var verdict = await scope.AskAsync(new Request.BorrowLock(scope.Run, holding.Owner));
        if (!verdict.IsYes)
            return holding;

        await locks.ReleaseAsync(scope.Cluster, holding.Owner, token);
        return await locks.TakeAsync(scope.Cluster, owner, purpose, token);
    }

    /// <summary>Cancels the runs that the step's own run supersedes. Done once none is left.</summary>
    public static async Task<Progress> SupersedeAsync(this ClusterScope scope)
    {
        var situation = await scope.SituationAsync();
        if (situation.Find(scope.Run) is not { } own)
            return Progress.Done;

        var others = situation with { Runs = [.. situation.Except(own.Id)] };
        var verdict = Arbiter.Decide(new Request.Start(own.Workflow, own.Footprint), others);
        if (verdict.Cancels is not [var run, ..])
            return Progress.Done;

        await scope.Service<IClusterRuns>().CancelAsync(run.Id, scope.CancellationToken);
        return Progress.NotYet($"Run '{run.Id}' of '{run.Workflow}' is being cancelled");
    }

    public static Task<IReadOnlyList<ActiveRun>> ActiveRunsAsync(this ClusterScope scope) =>
        scope.Service<IClusterRuns>().ActiveAsync(scope.Cluster, scope.CancellationToken);

    public static async Task<IReadOnlyList<ActiveRun>> OtherRunsAsync(this ClusterScope scope) =>
        [.. (await scope.ActiveRunsAsync()).Where(run => run.Id != scope.Run)];
}
