namespace Masterplan.Activities.Records;

/// <summary>
/// Upgrades, reboots, removals and renewals exclude each other. The holder extends the lock by taking it again.
/// </summary>
public sealed class DisruptionLock(IDbContextFactory<ClusterDatabase> databases, TimeProvider clock)
{
    public static readonly TimeSpan Lease = TimeSpan.FromHours(1);

    public static string Turn(string run, string node) => $"{run}/{node}";

    internal static string RunOf(string owner) => owner.Split('/')[0];

    /// <summary>Returns the current holder, which may be another run.</summary>
    public async Task<LockHolding> TakeAsync(
        string cluster, string owner, string purpose, CancellationToken cancellationToken = default)
    {
        await using var database = await databases.CreateDbContextAsync(cancellationToken);
        var now = clock.GetUtcNow();
        var row = await database.DisruptionLocks.FindAsync([cluster], cancellationToken);
        if (row is null)
        {
            row = new() { Cluster = cluster };
            database.DisruptionLocks.Add(row);
        }

        var isOfAnother = row.Owner is not null && row.Owner != owner;
        if (isOfAnother && row.ExpiresAt > now)
            return Holding(row);

        if (row.Owner != owner)
            row.Fence++;
        row.Owner = owner;
        row.Purpose = purpose;
        row.ExpiresAt = now + Lease;

        try
        {
            await database.SaveChangesAsync(cancellationToken);
            return Holding(row);
        }
        catch (DbUpdateException)
        {
            if (await FindAsync(cluster, cancellationToken) is not { } winner)
                throw;
            return winner;
        }
    }

    public Task ReleaseAsync(string cluster, string owner, CancellationToken cancellationToken = default)
    {
        return databases.UseAsync(ClearAsync, cancellationToken);

        Task<int> ClearAsync(ClusterDatabase database) => database.DisruptionLocks
            .Where(row => row.Cluster == cluster && row.Owner == owner)
            .ExecuteUpdateAsync(
                setters => setters
                    .SetProperty(row => row.Owner, (string?)null)
                    .SetProperty(row => row.Purpose, (string?)null)
                    .SetProperty(row => row.ExpiresAt, (DateTimeOffset?)null),
                cancellationToken);
    }

    public async Task<LockHolding?> FindAsync(string cluster, CancellationToken cancellationToken = default)
    {
        await using var database = await databases.CreateDbContextAsync(cancellationToken);
        var row = await database.DisruptionLocks
            .AsNoTracking()
            .FirstOrDefaultAsync(row => row.Cluster == cluster, cancellationToken);
        if (row?.Owner is null || row.ExpiresAt <= clock.GetUtcNow())
            return null;

        return Holding(row);
    }

    public Task<bool> IsHeldByAsync(string run, CancellationToken cancellationToken = default)
    {
        return databases.UseAsync(IsHeldAsync, cancellationToken);

        Task<bool> IsHeldAsync(ClusterDatabase database) => database.DisruptionLocks
            .AnyAsync(row => row.Owner == run || row.Owner!.StartsWith(run + "/"), cancellationToken);
    }

    /// <summary>Whether the owner is this run, or its turn at a node.</summary>
    internal static bool IsOf(string run, string owner) =>
        owner == run || owner.StartsWith($"{run}/", StringComparison.Ordinal);

    private static LockHolding Holding(DisruptionLockRow row) =>
        new(row.Owner!, row.Purpose ?? "", row.Fence, row.ExpiresAt!.Value);
}

public sealed record LockHolding(string Owner, string Purpose, long Fence, DateTimeOffset ExpiresAt);
