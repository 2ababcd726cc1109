namespace Masterplan.Activities.Records;

/// <summary>
/// Upgrades, reboots, removals and renewals exclude each other. The holder extends the lock by taking it again.
/// </summary>
public sealed class DisruptionLock(IDbContextFactory<ClusterDatabase> databases, TimeProvider clock)
{
    public static readonly TimeSpan Lease = TimeSpan.FromHours(1);

    private readonly ClaimBook _claims = new(databases);

    internal ClaimBook Claims => _claims;

    public static string Turn(string run, string node) => $"{run}/{node}";

    internal static string RunOf(string owner) => owner.Split('/')[0];

    /// <summary>Returns the current holder, which may be another run.</summary>
    public Task<LockHolding> TakeAsync(
        string cluster, string owner, string purpose, CancellationToken cancellationToken = default)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var end = ClusterDatabase.Stamps.ConvertToProviderTyped(clock.GetUtcNow() + Lease);
        var stored = _claims.Change<Claim>(KeyOf(cluster), claim =>
        {
            claim ??= Claim.Free(fence: 0);
            if (claim.Owner == owner)
                return claim with { Purpose = purpose, ExpiresAt = end };

            return InForce(claim) is null ? new(owner, purpose, claim.Fence + 1, end) : claim;
        });

        return Task.FromResult(stored.ToHolding());
    }

    public Task ReleaseAsync(string cluster, string owner, CancellationToken cancellationToken = default)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (_claims.Find<Claim>(KeyOf(cluster))?.Owner == owner)
            _claims.Change<Claim>(KeyOf(cluster), Release);

        return Task.CompletedTask;

        Claim Release(Claim? claim) =>
            claim is null || claim.Owner == owner ? Claim.Free(claim?.Fence ?? 0) : claim;
    }

    public async Task<LockHolding?> FindAsync(string cluster, CancellationToken cancellationToken = default)
    {
        var found = await _claims.ListAsync<Claim>(cluster, ClaimKinds.Lock, cancellationToken);
        return found is [var claim] ? InForce(claim) : null;
    }

    public async Task<bool> IsHeldByAsync(string run, CancellationToken cancellationToken = default)
    {
        var found = await _claims.SearchAsync<Claim>(ClaimKinds.Lock, run, cancellationToken);
        return found.Exists(claim => claim.Owner is { } owner && IsOf(run, owner));
    }

    /// <summary>Whether the owner is this run, or its turn at a node.</summary>
    internal static bool IsOf(string run, string owner) =>
        owner == run || owner.StartsWith($"{run}/", StringComparison.Ordinal);

    private static ClaimKey KeyOf(string cluster) => new(cluster, ClaimKinds.Lock);

    private LockHolding? InForce(Claim claim)
    {
        if (claim.Owner is null)
            return null;

        var holding = claim.ToHolding();
        return holding.ExpiresAt > clock.GetUtcNow() ? holding : null;
    }

    /// <summary>A free lock keeps its claim, so that its fence never falls.</summary>
    private sealed record Claim(string? Owner, string? Purpose, long Fence, long? ExpiresAt)
    {
        public static Claim Free(long fence) => new(null, null, fence, null);

        public LockHolding ToHolding()
        {
            var end = ClusterDatabase.Stamps.ConvertFromProviderTyped(ExpiresAt ?? 0);
            return new(Owner!, Purpose ?? "", Fence, end);
        }
    }
}

public sealed record LockHolding(string Owner, string Purpose, long Fence, DateTimeOffset ExpiresAt);
