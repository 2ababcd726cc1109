using Masterplan.Activities.Clusters.Specs;

namespace Masterplan.Activities.Clusters.Records;

/// <summary>Rows are written before a resource is requested, so that an interrupted request is found again by its name.</summary>
internal sealed class ResourceLedger(IDbContextFactory<ClusterDatabase> databases, TimeProvider clock)
{
    /// <summary>For plans.</summary>
    public ResourceLedger ReadOnly => field ??= new(databases, clock) { RefusesChanges = true };

    private bool RefusesChanges { get; init; }

    private IDbContextFactory<ClusterDatabase> Writable =>
        RefusesChanges ? throw new ChangeInPlanException("a change of the ledger") : databases;

    private long Now => ClusterDatabase.Stamps.ConvertToProviderTyped(clock.GetUtcNow());

    public Task PlanAsync(string cluster, string kind, string name, string run, string step,
        CancellationToken cancellationToken = default) => Writable.UseAsync(database => database.Database.ExecuteSqlAsync($"""
        INSERT INTO Ledger (Cluster, Kind, Name, Run, Step, PlannedAt) VALUES ({cluster}, {kind}, {name}, {run}, {step}, {Now})
        ON CONFLICT (Cluster, Kind, Name) DO NOTHING
        """, cancellationToken), cancellationToken);

    /// <summary>Keeps known addresses unless it gets others.</summary>
    public async Task RecordAsync(
        string cluster, string kind, string name, string run, string resourceId,
        string? address = null, string? privateAddress = null, CancellationToken cancellationToken = default)
    {
        await using var database = await Writable.CreateDbContextAsync(cancellationToken);
        var row = await FindAsync(database, cluster, kind, name, cancellationToken);
        if (row?.ResourceId != resourceId || (address ?? row.Address) != row.Address
            || (privateAddress ?? row.PrivateAddress) != row.PrivateAddress)
            await database.Database.ExecuteSqlAsync($"""
                INSERT INTO Ledger (Cluster, Kind, Name, Run, Step, PlannedAt, MadeAt, ResourceId, Address, PrivateAddress)
                VALUES ({cluster}, {kind}, {name}, {run}, 'adopted', {Now}, {Now}, {resourceId}, {address}, {privateAddress})
                ON CONFLICT (Cluster, Kind, Name) DO UPDATE SET MadeAt = excluded.MadeAt, ResourceId = excluded.ResourceId,
                Address = coalesce(excluded.Address, Ledger.Address),
                PrivateAddress = coalesce(excluded.PrivateAddress, Ledger.PrivateAddress)
                """, cancellationToken);
    }

    public Task RemoveAsync(string cluster, string kind, string name, CancellationToken cancellationToken = default) => Writable.UseAsync(
        database => database.Ledger.Where(row => row.Cluster == cluster && row.Kind == kind && row.Name == name)
            .ExecuteDeleteAsync(cancellationToken), cancellationToken);

    public Task<LedgerEntry?> FindAsync(
        string cluster, string kind, string name, CancellationToken cancellationToken = default) => databases.UseAsync(
        async database => await FindAsync(database, cluster, kind, name, cancellationToken) is { } row ? Entry(row) : null,
        cancellationToken);

    public Task<IReadOnlyList<LedgerEntry>> ListAsync(
        string cluster, CancellationToken cancellationToken = default) => databases.UseAsync<IReadOnlyList<LedgerEntry>>(
        async database => await RecordQueries.Of(database).Resources(database, cluster).Select(Entry).ToListAsync(cancellationToken),
        cancellationToken);

    public Task<bool> IsSharedAsync(string cluster, string resourceId, CancellationToken cancellationToken = default) => databases.UseAsync(
        database => database.Ledger.AnyAsync(row => row.Cluster != cluster && row.ResourceId == resourceId, cancellationToken),
        cancellationToken);

    private static Task<LedgerRow?> FindAsync(ClusterDatabase database, string cluster, string kind, string name,
        CancellationToken cancellationToken) =>
        RecordQueries.Of(database).Resource(database, cluster, kind, name, cancellationToken);

    private static LedgerEntry Entry(LedgerRow row) =>
        new(row.Kind, row.Name, row.ResourceId, row.Address, row.Run) { PrivateAddress = row.PrivateAddress };
}

internal sealed record LedgerEntry(string Kind, string Name, string? ResourceId, string? Address, string Run)
{
    public bool IsMade => ResourceId is not null;

    /// <summary>In the private network between the nodes, if the cluster has one.</summary>
    public string? PrivateAddress { get; init; }

    /// <summary>For SSH. A node without a public address is reached through a master.</summary>
    public string? SshAddress => Address ?? PrivateAddress;

    /// <summary>For other nodes.</summary>
    public string? NodeAddress(ClusterPlan plan) => plan.Spec.Network.Private.Length > 0 ? PrivateAddress : Address;
}

internal static class LedgerAddresses
{
    /// <summary>Skips nodes without a public address.</summary>
    public static IReadOnlyList<KeyValuePair<string, string>> AddressesOf(
        this IEnumerable<LedgerEntry> held, IEnumerable<PlannedNode> nodes) =>
        AddressesOf(held, nodes, entry => entry.Address);

    /// <summary>For other nodes. Skips masters without an instance.</summary>
    public static IReadOnlyList<KeyValuePair<string, string>> MasterAddresses(this IEnumerable<LedgerEntry> held, ClusterPlan plan) =>
        AddressesOf(held, plan.Masters, entry => entry.NodeAddress(plan));

    private static IReadOnlyList<KeyValuePair<string, string>> AddressesOf(
        IEnumerable<LedgerEntry> held, IEnumerable<PlannedNode> nodes, Func<LedgerEntry, string?> address)
    {
        var addresses = held.Where(entry => entry.Kind == ResourceKinds.Instance && address(entry) is { Length: > 0 })
            .ToDictionary(entry => entry.Name, entry => address(entry)!, StringComparer.Ordinal);
        return [.. nodes.Where(node => addresses.ContainsKey(node.Name))
            .Select(node => KeyValuePair.Create(node.Name, addresses[node.Name]))];
    }
}
