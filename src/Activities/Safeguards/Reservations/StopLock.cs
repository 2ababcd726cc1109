using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Safeguards.Reservations;

/// <summary>A step has ordered a stop on a master. The master still looks healthy until that stop takes effect.</summary>
internal sealed record StopLock(string Node, string Step, DateTimeOffset ExpiresAt)
{
    /// <summary>The step that holds the reservation has this property.</summary>
    public static readonly StepProperty<bool> Property = new("HasOrderedStop");

    /// <summary>Longer than a machine needs to shut down. It ends the reservation of a failed or cancelled step.</summary>
    public static readonly TimeSpan Lease = TimeSpan.FromMinutes(2);

    public static void End(ReservationBook reservations, string cluster, string step)
    {
        if (reservations.Find<StopLock>(KeyOf(cluster))?.Step == step)
            reservations.Delete(KeyOf(cluster));
    }

    /// <summary>The other master that another step is stopping, or null.</summary>
    public string? FindRival(ReservationBook reservations, string cluster, DateTimeOffset now) =>
        RivalIn(reservations.Find<StopLock>(KeyOf(cluster)), now)?.Node;

    /// <summary>False if another step is stopping another master.</summary>
    public bool TryTake(ReservationBook reservations, string cluster, DateTimeOffset now, out string? otherMaster)
    {
        var stored = reservations.Change<StopLock>(KeyOf(cluster), held => RivalIn(held, now) ?? this);
        otherMaster = RivalIn(stored, now)?.Node;
        return otherMaster is null;
    }

    private static ReservationKey KeyOf(string cluster) => new(cluster, ReservationKinds.Stop);

    private StopLock? RivalIn(StopLock? held, DateTimeOffset now) =>
        held?.ExpiresAt > now && held.Node != Node && held.Step != Step ? held : null;
}
