using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Safeguards.Reservations;

/// <summary>
/// Upgrades, reboots, removals and renewals exclude each other. The holder extends the lock by taking it again.
/// </summary>
internal sealed class DisruptionLock(IDbContextFactory<ClusterDatabase> databases, TimeProvider clock)
{
    public static readonly TimeSpan Lease = TimeSpan.FromHours(1);

    private readonly ReservationBook _reservations = new(databases);

    internal ReservationBook Reservations => _reservations;

    public static string Turn(string run, string node) => $"{run}/{node}";

    internal static string RunOf(string owner) => owner.Split('/')[0];

    /// <summary>Returns the current holder, which may be another run.</summary>
    public Task<LockHolding> TakeAsync(
        string cluster, string owner, string purpose, CancellationToken cancellationToken = default)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var end = ClusterDatabase.Stamps.ConvertToProviderTyped(clock.GetUtcNow() + Lease);
        var stored = _reservations.Change<Reservation>(KeyOf(cluster), reservation =>
        {
            reservation ??= Reservation.Free(fence: 0);
            if (reservation.Owner == owner)
                return reservation with { Purpose = purpose, ExpiresAt = end };

            return InForce(reservation) is null ? new(owner, purpose, reservation.Fence + 1, end) : reservation;
        });

        return Task.FromResult(stored.ToHolding());
    }

    public Task ReleaseAsync(string cluster, string owner, CancellationToken cancellationToken = default)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (_reservations.Find<Reservation>(KeyOf(cluster))?.Owner == owner)
            _reservations.Change<Reservation>(KeyOf(cluster), Release);

        return Task.CompletedTask;

        Reservation Release(Reservation? reservation) =>
            reservation is null || reservation.Owner == owner ? Reservation.Free(reservation?.Fence ?? 0) : reservation;
    }

    public async Task<LockHolding?> FindAsync(string cluster, CancellationToken cancellationToken = default)
    {
        var found = await _reservations.ListAsync<Reservation>(cluster, ReservationKinds.Lock, cancellationToken);
        return found is [var reservation] ? InForce(reservation) : null;
    }

    public async Task<bool> IsHeldByAsync(string run, CancellationToken cancellationToken = default)
    {
        var found = await _reservations.SearchAsync<Reservation>(ReservationKinds.Lock, run, cancellationToken);
        return found.Exists(reservation => reservation.Owner is { } owner && IsOf(run, owner));
    }

    /// <summary>Whether the owner is this run, or its turn at a node.</summary>
    internal static bool IsOf(string run, string owner) =>
        owner == run || owner.StartsWith($"{run}/", StringComparison.Ordinal);

    private static ReservationKey KeyOf(string cluster) => new(cluster, ReservationKinds.Lock);

    private LockHolding? InForce(Reservation reservation)
    {
        if (reservation.Owner is null)
            return null;

        var holding = reservation.ToHolding();
        return holding.ExpiresAt > clock.GetUtcNow() ? holding : null;
    }

    /// <summary>A free lock keeps its reservation, so that its fence never falls.</summary>
    private sealed record Reservation(string? Owner, string? Purpose, long Fence, long? ExpiresAt)
    {
        public static Reservation Free(long fence) => new(null, null, fence, null);

        public LockHolding ToHolding()
        {
            var end = ClusterDatabase.Stamps.ConvertFromProviderTyped(ExpiresAt ?? 0);
            return new(Owner!, Purpose ?? "", Fence, end);
        }
    }
}

internal sealed record LockHolding(string Owner, string Purpose, long Fence, DateTimeOffset ExpiresAt)
{
    /// <summary>The wait of a step that needs the lock.</summary>
    internal Progress Wait()
    {
        var run = DisruptionLock.RunOf(Owner);
        return Progress.NotYet(new Cause.LockHeld(run), $"Run '{run}' holds the disruption lock, for {Purpose}");
    }
}
