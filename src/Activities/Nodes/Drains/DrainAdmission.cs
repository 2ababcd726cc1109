using k8s.Models;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Marks;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Nodes.Drains;

/// <summary>Every drain reserves its node here, so that no workflow drains more nodes than allowed.</summary>
internal sealed class DrainAdmission(ClusterScope scope, KubernetesApi api, V1Node node)
{
    private static readonly StepProperty<bool> AdmittedProperty = new("Admitted");

    /// <summary>A reservation without its cordon ends after this time, in case its run was cancelled.</summary>
    private static readonly TimeSpan Reservation = TimeSpan.FromMinutes(5);

    private readonly ReservationBook _reservations = scope.Service<ReservationBook>();
    private readonly ReservationKey _key = new(scope.Cluster, ReservationKinds.Nodes);

    /// <summary>Done if the drain may begin, or has begun. Without an API server, a rollback must still proceed.</summary>
    public static async Task<Progress> WaitAsync(ClusterScope scope, string name)
    {
        if (scope.Context.Get(AdmittedProperty))
            return Progress.Done;
        if (await scope.FindApiServerAsync() is not { } api)
            return Progress.Done;
        if (await api.NodeAsync(name, scope.CancellationToken) is not { } node)
            return Progress.Done;

        await Freeze.PassAsync(scope, name);
        if (await new DrainAdmission(scope, api, node).ReserveAsync() is { } refusal)
            return Progress.NotYet(new Cause.RunInTheWay(), refusal);

        scope.Context.Set(AdmittedProperty, true);
        return Progress.Done;
    }

    private static bool HasOurCordon(V1Node node) => node.GetAnnotation(Cordon.Annotation) is not null;

    private async Task<string?> ReserveAsync()
    {
        var situation = await scope.SituationAsync();
        if (!await CostsAvailabilityAsync(situation))
            return null;

        var ended = await EndedAsync(situation);
        // A run that ended while the cluster refused changes has left its cordon.
        var hasLeftovers = ended.Exists(old => old.Run != scope.Run && situation.Find(old.Run) is null);
        if (hasLeftovers && scope.FindService<IUnreservedChanges>() is { } unreserved)
            await unreserved.UndoAsync(scope);

        var reservation = new DrainReservation(node.Name(), scope.Run, situation.Now);
        var verdict = Verdict.Yes;
        Change(reservations =>
        {
            reservations.RemoveAll(ended.Contains);
            verdict = Arbiter.Decide(new Request.Drain(reservation.Run, reservation.Node), situation with { Drains = reservations });
            return verdict.IsYes ? Replaced(reservations, reservation) : reservations;
        });
        if (!verdict.IsYes)
            return verdict.Refusal;

        var current = await api.NodeAsync(node.Name(), scope.CancellationToken) ?? node;
        await Cordon.AddAsync(scope, api, current);
        Change(reservations => Replaced(reservations, reservation with { IsCordoned = true }));
        return null;
    }

    /// <summary>Not if the node is out of service already, is a spare one, or leaves at a person's request.</summary>
    private async Task<bool> CostsAvailabilityAsync(Situation situation)
    {
        if (!node.IsReady() || (node.IsCordoned() && !HasOurCordon(node)))
            return false;

        var duties = situation.Find(scope.Run)?.Footprint.Duties
            ?? await scope.Service<IClusterRuns>().DutiesOfAsync(scope.Run, scope.CancellationToken);
        var isRemoval = duties.HasFlag(Duties.RemoveWorkers) || duties.HasFlag(Duties.RemoveMasters);
        return !isRemoval && scope.Plan.SpareCalled(node.Name()) is null;
    }

    /// <summary>The reservations are read before the nodes, so that each cordon which they report is seen.</summary>
    private async Task<List<DrainReservation>> EndedAsync(Situation situation)
    {
        var ended = new List<DrainReservation>();
        foreach (var reservation in situation.Drains)
        {
            var isOfActiveRun = reservation.Run == scope.Run || situation.Find(reservation.Run) is not null;
            var isReserved = !reservation.IsCordoned && situation.Now - reservation.Since < Reservation;
            var isInForce = isOfActiveRun && (isReserved || await IsAwayAsync(reservation.Node));
            if (!isInForce)
                ended.Add(reservation);
        }

        return ended;
    }

    /// <summary>A planned node without a Node object is being replaced.</summary>
    private async Task<bool> IsAwayAsync(string name)
    {
        if (await api.NodeAsync(name, scope.CancellationToken) is { } found)
            return HasOurCordon(found);

        return scope.Plan.FindNode(name) is not null;
    }

    private static List<DrainReservation> Replaced(List<DrainReservation> reservations, DrainReservation reservation) =>
        [.. reservations.Where(other => other.Node != reservation.Node), reservation];

    private void Change(Func<List<DrainReservation>, List<DrainReservation>> change) =>
        _reservations.Change<List<DrainReservation>>(_key, reservations => change(reservations ?? []));
}
