using System.Collections.Concurrent;
using System.Reflection;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Clusters.Records;

internal sealed class ClusterRegistry(IDbContextFactory<ClusterDatabase> databases, TimeProvider clock)
{
    private static readonly List<PropertyInfo> NodeColumns = [.. typeof(NodeRow).GetProperties()];

    internal RecordWriter Writer { get; init; } = new(databases);

    /// <summary>For plans.</summary>
    public ClusterRegistry ReadOnly => field ??= new(databases, clock) { RefusesChanges = true, Plans = Plans };

    private ConcurrentDictionary<string, (ClusterRow Row, ClusterPlan Plan)> Plans { get; init; } = new(StringComparer.Ordinal);

    private bool RefusesChanges { get; init; }

    private IDbContextFactory<ClusterDatabase> Writable =>
        RefusesChanges ? throw new ChangeInPlanException("a change of the cluster's records") : databases;

    internal async Task<ConfigurationException> UnknownAsync(string cluster, CancellationToken cancellationToken)
    {
        var known = await ListAsync(cancellationToken);
        var advice = NearestName.Find(cluster, known.Select(row => row.Name)) is { } meant
            ? $"Did you mean '{meant}'?"
            : "`masterplan status` lists those that are.";
        return new($"Cluster '{cluster}'", "", $"No such cluster is known here. {advice} {WayToRecords(cluster)}");
    }

    internal static string WayToRecords(string cluster) =>
        "To take it over from another host, run `masterplan import FILE` with an export, "
        + $"or restore the key ring and run `masterplan backup {cluster} --fetch URL` with its bucket.";

    public async Task<ClusterPlan> PlanAsync(string cluster, CancellationToken cancellationToken = default)
    {
        var row = await FindAsync(cluster, cancellationToken)
            ?? throw await UnknownAsync(cluster, cancellationToken);
        if (Plans.TryGetValue(cluster, out var cached) && Source(cached.Row) == Source(row))
            return cached.Plan;
        var plan = new ClusterPlan(row.ReadSpec().Spec) { CreatedAt = row.CreatedAt };
        Plans[cluster] = (row, plan);
        return plan;

        static (string, string?, string, DateTimeOffset) Source(ClusterRow row) => (row.SpecYaml, row.Resolved, row.Version, row.CreatedAt);
    }

    public Task<ClusterRow?> FindAsync(string cluster, CancellationToken cancellationToken = default) => databases.UseAsync(
        database => RecordQueries.Of(database).Cluster(database, cluster, cancellationToken), cancellationToken);

    public Task<IReadOnlyList<ClusterRow>> ListAsync(
        CancellationToken cancellationToken = default) => databases.UseAsync<IReadOnlyList<ClusterRow>>(
        async database => await database.Clusters.AsNoTracking().OrderBy(row => row.Name).ToListAsync(cancellationToken),
        cancellationToken);

    /// <summary>Checks only the spec of a new cluster. <see cref="SpecRevision"/> checks changes.</summary>
    public Task AcceptAsync(string cluster, string specYaml, CancellationToken cancellationToken = default) =>
        AcceptAsync(cluster, specYaml, Author.Unknown, cancellationToken);

    public async Task AcceptAsync(string cluster, string specYaml, Author author, CancellationToken cancellationToken)
    {
        var known = await FindAsync(cluster, cancellationToken);
        var next = known is null ? ResolvedSpec.OfNewCluster(specYaml, cluster) : known.ReadSpec().Replace(specYaml);
        await AcceptAsync(next, author, cancellationToken);
    }

    public async Task AcceptAsync(ResolvedSpec next, Author author, CancellationToken cancellationToken)
    {
        await using var database = await Writable.CreateDbContextAsync(cancellationToken);
        var row = await database.Clusters.FindAsync([next.Spec.Name], cancellationToken);
        if (row is null)
        {
            // Volumes that the cloud created before this date belong to an earlier cluster.
            var now = clock.GetUnshiftedNow();
            row = new() { Name = next.Spec.Name, SpecYaml = "", Version = next.Spec.Kubernetes.Version, CreatedAt = now };
            database.Clusters.Add(row);
        }
        else if (row.Resolved != next.Resolved && row.ReadSpec().LastKnown is { } current)
        {
            await MachineChanges.AddAsync(database, current, next.Spec, cancellationToken);
        }

        if ((row.SpecYaml, row.Resolved) != (next.Yaml, next.Resolved))
            await ReviseAsync(database, row, () => (row.SpecYaml, row.Resolved) = (next.Yaml, next.Resolved), author, cancellationToken);
    }

    internal Task<bool> WasChangedByAsync(string cluster, string run, CancellationToken cancellationToken) => databases.UseAsync(
        database => database.Changes.AnyAsync(row => row.Run == run && row.Cluster == cluster, cancellationToken), cancellationToken);

    public async Task SetVersionAsync(
        string cluster, KubernetesVersion version, Author author, CancellationToken cancellationToken)
    {
        await using var database = await Writable.CreateDbContextAsync(cancellationToken);
        if (await database.Clusters.FindAsync([cluster], cancellationToken) is { } row)
            await ReviseAsync(database, row, () => row.Version = $"{version}", author, cancellationToken);
    }

    private async Task ReviseAsync(ClusterDatabase database, ClusterRow row, Action change, Author author, CancellationToken token)
    {
        await using var transaction = await database.Database.BeginTransactionAsync(token);
        if (database.Entry(row).State != EntityState.Added)
            await SpecHistory.AddAsync(database, row, Author.Unknown, at: null, token);

        change();
        await database.SaveChangesAsync(token);
        await SpecHistory.AddAsync(database, row, author, clock.GetUtcNow(), token);
        await transaction.CommitAsync(token);
    }

    public Task<NodeRow> NodeAsync(string cluster, string node, CancellationToken cancellationToken = default) => databases.UseAsync(
        async database => await RecordQueries.Of(database).Node(database, cluster, node, cancellationToken)
            ?? new() { Cluster = cluster, Name = node }, cancellationToken);

    public Task<IReadOnlyList<NodeRow>> NodesAsync(
        string cluster, CancellationToken cancellationToken = default) => databases.UseAsync<IReadOnlyList<NodeRow>>(
        async database => await RecordQueries.Of(database).Nodes(database, cluster).ToListAsync(cancellationToken),
        cancellationToken);

    /// <summary>Writes only the changed columns, because other steps may change the rest at the same time.</summary>
    public async Task RememberAsync(string cluster, string node, Action<NodeRow> change, CancellationToken cancellationToken = default)
    {
        await using var database = await Writable.CreateDbContextAsync(cancellationToken);
        var stored = await RecordQueries.Of(database).Node(database, cluster, node, cancellationToken);
        var row = stored ?? new() { Cluster = cluster, Name = node };
        var before = NodeColumns.ToDictionary(column => column, column => column.GetValue(row));
        change(row);
        var changed = NodeColumns.FindAll(column => !Equals(column.GetValue(row), before[column]));
        if (stored is not null && changed.Count == 0)
            return;
        string[] names = [nameof(row.Cluster), nameof(row.Name), .. changed.Select(column => column.Name)];
        object?[] values = [cluster, node, .. changed.Select(column => column.GetValue(row))
            .Select(value => value is DateTimeOffset time ? ClusterDatabase.Stamps.ConvertToProviderTyped(time) : value)];
        var statement = $"""
            INSERT INTO Nodes ({string.Join(", ", names)}) VALUES ({string.Join(", ", names.Select((_, i) => $"{{{i}}}"))})
            ON CONFLICT (Cluster, Name) DO UPDATE SET {string.Join(", ", names.Select(name => $"{name} = excluded.{name}"))}
            """;
        await Writer.ExecuteAsync(statement, values, cancellationToken);
    }

    public Task ForgetMachineAsync(ClusterPlan plan, PlannedNode node, CancellationToken cancellationToken = default) =>
        RememberAsync(plan.Name, node.Name, row => row.ForgetMachine(IsMember(plan, node)), cancellationToken);

    /// <summary>A master's row stays, so that its successor never starts an empty etcd.</summary>
    public async Task ForgetNodeAsync(ClusterPlan plan, PlannedNode node, CancellationToken cancellationToken = default)
    {
        if (node.Role == NodeRole.Master)
        {
            await ForgetMachineAsync(plan, node, cancellationToken);
            return;
        }

        // Only this row says which machine id holds the reboot lock.
        if ((await NodeAsync(plan.Name, node.Name, cancellationToken)).RebootBegan is not null)
        {
            await ForgetMachineAsync(plan, node, cancellationToken);
            await RememberAsync(plan.Name, node.Name, row => row.Version = null, cancellationToken);
            return;
        }

        await using var database = await Writable.CreateDbContextAsync(cancellationToken);
        await database.Nodes.Where(row => row.Cluster == plan.Name && row.Name == node.Name).ExecuteDeleteAsync(cancellationToken);
    }

    /// <summary>No member is left to join, so all masters start etcd together.</summary>
    public Task BeginEtcdAnewAsync(string cluster, CancellationToken cancellationToken = default) => Writable.UseAsync(
        database => database.Nodes.Where(row => row.Cluster == cluster)
            .ExecuteUpdateAsync(row => row.SetProperty(r => r.EtcdJoins, (string?)null), cancellationToken), cancellationToken);

    public async Task ForgetAsync(string cluster, CancellationToken cancellationToken = default)
    {
        await using var database = await Writable.CreateDbContextAsync(cancellationToken);
        await DeleteRowsAsync(database, cluster, cancellationToken);
    }

    /// <summary>For a cluster that keeps running. With half of its records, a repair would launch machines or create keys.</summary>
    internal async Task ForgetWithKeysAsync(string cluster, CancellationToken cancellationToken)
    {
        await using var database = await Writable.CreateDbContextAsync(cancellationToken);
        await using var transaction = await database.Database.BeginTransactionAsync(cancellationToken);
        var folder = $"clusters/{cluster}/";
        await database.Secrets.Where(row => row.Name.StartsWith(folder)).ExecuteDeleteAsync(cancellationToken);
        await database.Ledger.Where(row => row.Cluster == cluster).ExecuteDeleteAsync(cancellationToken);
        await DeleteRowsAsync(database, cluster, cancellationToken);
        await transaction.CommitAsync(cancellationToken);
    }

    private static async Task DeleteRowsAsync(ClusterDatabase database, string cluster, CancellationToken cancellationToken)
    {
        await database.Nodes.Where(row => row.Cluster == cluster).ExecuteDeleteAsync(cancellationToken);
        await database.ArtifactPins.Where(row => row.Cluster == cluster).ExecuteDeleteAsync(cancellationToken);
        var folder = $"clusters/{cluster}/";
        await database.Documents.Where(row => row.Name.StartsWith(folder)).ExecuteDeleteAsync(cancellationToken);
        await database.Claims.Where(row => row.Cluster == cluster).ExecuteDeleteAsync(cancellationToken);
        await database.Backups.Where(row => row.Cluster == cluster).ExecuteDeleteAsync(cancellationToken);
        await database.Revisions.Where(row => row.Cluster == cluster).ExecuteDeleteAsync(cancellationToken);
        var auditLogs = SavedAuditLogs.FolderOf(cluster);
        await database.Secrets.Where(row => row.Name.StartsWith(auditLogs)).ExecuteDeleteAsync(cancellationToken);
        await CopyFailures.ClearAsync(database, cluster, cancellationToken);
        await database.Clusters.Where(row => row.Name == cluster).ExecuteDeleteAsync(cancellationToken);
    }

    /// <summary>The folder of the documents about a cluster's repairs.</summary>
    internal static string RepairsOf(string cluster) => $"clusters/{cluster}/repairs/";

    /// <summary>The folder of the documents about a cluster's drills and dress rehearsals.</summary>
    internal static string DrillsOf(string cluster) => $"clusters/{cluster}/drills/";

    /// <summary>The document about a cluster's automatic patches.</summary>
    internal static string PatchesOf(string cluster) => $"clusters/{cluster}/patches";

    /// <summary>The document about the triggers in a cluster's spec.</summary>
    internal static string TriggersOf(string cluster) => $"clusters/{cluster}/triggers";

    /// <summary>The folder of the documents in which runs record what `status` cannot see.</summary>
    internal static string FindingsOf(string cluster) => $"clusters/{cluster}/findings/";

    internal static bool IsMember(ClusterPlan plan, PlannedNode node) => node.Role == NodeRole.Master && plan.Masters.Count > 1;
}

internal static class ClusterRowExtensions
{
    public static StoredSpec ReadSpec(this ClusterRow row) => new(row.Name, row.SpecYaml, row.Resolved, row.Version);

    internal static bool HasBucket(this ClusterRow row) => row.ReadSpec().LastKnown?.Backup.Bucket.Length > 0;
}
