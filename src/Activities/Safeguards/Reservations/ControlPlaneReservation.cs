using Masterplan.Activities.Clusters.Records;

namespace Masterplan.Activities.Safeguards.Reservations;

/// <summary>A run has begun to take masters out of the control plane. It keeps their list until it ends.</summary>
internal sealed record ControlPlaneReservation(string Run)
{
    public static void Take(ReservationBook reservations, string cluster, string run) =>
        reservations.Save(KeyOf(cluster), new ControlPlaneReservation(run));

    public static string? FindRun(ReservationBook reservations, string cluster) =>
        reservations.Find<ControlPlaneReservation>(KeyOf(cluster))?.Run;

    public static void Release(ReservationBook reservations, string cluster, string run)
    {
        if (FindRun(reservations, cluster) == run)
            reservations.Delete(KeyOf(cluster));
    }

    private static ReservationKey KeyOf(string cluster) => new(cluster, ReservationKinds.ControlPlane);
}
