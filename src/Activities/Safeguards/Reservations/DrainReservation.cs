using Masterplan.Activities.Clusters.Records;

namespace Masterplan.Activities.Safeguards.Reservations;

/// <summary>A run has a node out of service. The reservation is stored before the cordon.</summary>
internal sealed record DrainReservation(string Node, string Run, DateTimeOffset Since)
{
    public bool IsCordoned { get; init; }

    /// <summary>The reservation of a replaced node or an ended run stays in the list until the next drain.</summary>
    public static List<DrainReservation> Of(ReservationBook reservations, string cluster) =>
        reservations.Find<List<DrainReservation>>(new(cluster, ReservationKinds.Nodes)) ?? [];

    /// <summary>Call it after the cordon is removed. A newer reservation of the same node stays.</summary>
    public void End(ReservationBook reservations, string cluster) =>
        reservations.Change<List<DrainReservation>>(new(cluster, ReservationKinds.Nodes), all => [.. (all ?? []).Except([this])]);
}
