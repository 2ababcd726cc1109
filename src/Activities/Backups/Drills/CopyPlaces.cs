using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Backups.Drills;

/// <summary>Finds the master for a copy, and remembers it until the copy is removed. Workers must not get the cluster's Secrets.</summary>
internal sealed class CopyPlaces(IDbContextFactory<ClusterDatabase> databases, ClusterRegistry registry, ResourceLedger ledger,
    ClusterSecrets secrets, INodeConnector connector, TimeProvider clock)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    /// <summary>Removes the copies of a run that is cancelled after a crash.</summary>
    public async Task CleanAsync(string run, CancellationToken cancellationToken)
    {
        var ending = $"/drills/copies/{run}";
        var rows = await databases.UseAsync(
            database => database.Documents.AsNoTracking().Where(row => row.Name.EndsWith(ending)).ToListAsync(cancellationToken),
            cancellationToken);
        foreach (var place in rows.Select(row => JsonSerializer.Deserialize<Place>(row.Json)!))
            await ReleaseAsync(place.Cluster, place.Master, run);
    }

    /// <summary>The master with the most free memory. The size is that of the snapshot.</summary>
    internal async Task<(SharedNode Node, long Memory)> TakeAsync(ClusterScope scope, long size)
    {
        var masters = await MastersAsync(scope.Cluster, scope.CancellationToken);
        var offers = await Task.WhenAll(masters.Select(master => AskAsync(new(connector, master), scope, size)));
        if (offers.Where(offer => offer.Refusal is null).MaxBy(offer => offer.Memory) is not { } best)
        {
            var why = $"No master can hold the copy. {string.Join(' ', offers.Select(offer => offer.Refusal))}";
            throw offers.Any(offer => offer.MayChange) ? new NotYetException(new Cause.ClusterUnhealthy(), why) : new DrillException(why);
        }

        var (name, json) = (NameOf(scope.Cluster, scope.Run), JsonSerializer.Serialize(new Place(scope.Cluster, best.Node.Name)));
        await using var database = await databases.CreateDbContextAsync(scope.CancellationToken);
        await database.Database.ExecuteSqlAsync(
            $"INSERT INTO Documents (Name, Json) VALUES ({name}, {json}) ON CONFLICT (Name) DO UPDATE SET Json = excluded.Json",
            scope.CancellationToken);
        return (best.Node, best.Memory);
    }

    /// <summary>Works in a cancelled run too.</summary>
    internal async Task ReleaseAsync(string cluster, string master, string run)
    {
        using var limit = new CancellationTokenSource(Patience, clock);
        try
        {
            foreach (var target in (await MastersAsync(cluster, limit.Token)).Where(target => target.Name == master))
                await Sandbox.RemoveAsync(new SharedNode(connector, target), run, limit.Token);
        }
        catch (Exception exception) when (exception is NodeException or OperationCanceledException)
        {
            // The copy removes itself within minutes.
        }

        var name = NameOf(cluster, run);
        await using var database = await databases.CreateDbContextAsync(CancellationToken.None);
        await database.Documents.Where(row => row.Name == name).ExecuteDeleteAsync(CancellationToken.None);
    }

    private static string NameOf(string cluster, string run) => $"{ClusterRegistry.DrillsOf(cluster)}copies/{run}";

    private static async Task<Offer> AskAsync(SharedNode node, ClusterScope scope, long size)
    {
        var token = scope.CancellationToken;
        try
        {
            if (await Sandbox.OwnerAsync(node, token) is { } owner)
            {
                if (owner != scope.Run)
                    return new(node, 0, $"'{node.Name}' holds the copy of run '{owner}'.", MayChange: true);
                await Sandbox.RemoveAsync(node, owner, token);
            }

            var memory = await node.MustRunAsync(token, "cat", "/proc/meminfo");
            var disk = await node.MustRunAsync(token, "df", "--block-size=1", "--output=avail", "/var/tmp");
            var room = CopyRoom.Read(memory, disk);
            return new(node, room.ForCopy, room.Refusal(node.Name, size), MayChange: false);
        }
        catch (NodeException exception)
        {
            return new(node, 0, $"{exception.Message.TrimEnd('.')}.", exception.IsTransient);
        }
    }

    private async Task<IReadOnlyList<NodeTarget>> MastersAsync(string cluster, CancellationToken cancellationToken) => NodeTarget.MastersOf(
        await registry.PlanAsync(cluster, cancellationToken), await ledger.ListAsync(cluster, cancellationToken), secrets);

    private sealed record Place(string Cluster, string Master);

    private sealed record Offer(SharedNode Node, long Memory, string? Refusal, bool MayChange);
}

/// <summary>The free bytes of a master.</summary>
internal sealed record CopyRoom(long Memory, long Disk)
{
    private const long Mebibyte = 1 << 20;
    private const long MemoryReserve = 256 * Mebibyte;

    /// <summary>An API server takes 250 MB without any data.</summary>
    private const long LeastMemory = 512 * Mebibyte;
    private const long Programs = 256 * Mebibyte;

    public long ForCopy => Memory - MemoryReserve;

    public static CopyRoom Read(string meminfo, string df)
    {
        var available = meminfo.Split('\n').First(line => line.StartsWith("MemAvailable:", StringComparison.Ordinal));
        var kibibytes = long.Parse(available.Split(' ', StringSplitOptions.RemoveEmptyEntries)[1], CultureInfo.InvariantCulture);
        return new(kibibytes * 1024, long.Parse(df.Trim().Split('\n')[^1], CultureInfo.InvariantCulture));
    }

    /// <summary>The disk holds the snapshot and its restored data, and the live etcd can still grow to its quota.</summary>
    public string? Refusal(string master, long size)
    {
        var memory = MemoryReserve + LeastMemory + (size / 2);
        var disk = EtcdCluster.Quota + Programs + (2 * size);
        if (Memory < memory)
            return $"'{master}' has {Memory / Mebibyte} MiB of free memory and needs {memory / Mebibyte}; give the masters a larger type.";
        if (Disk < disk)
            return $"'{master}' has {Disk / Mebibyte} MiB free in /var/tmp and needs {disk / Mebibyte}; make room on its disk.";
        return null;
    }
}
