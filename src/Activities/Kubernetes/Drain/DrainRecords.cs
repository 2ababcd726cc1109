namespace Masterplan.Activities.Kubernetes.Drain;

/// <summary>The extra replica of a Deployment, for the drain of one node.</summary>
internal sealed record ExtraReplica(WorkloadId Workload, string Run, string Node, IReadOnlyList<RaisedField> Fields)
{
    /// <summary>Until then, a lower number means an interrupted attempt, not a reset.</summary>
    public bool IsMade { get; init; }

    public int Resets { get; init; }
}

internal sealed record SpareWorker(string Name, string Run);

/// <summary>What drains have added to a cluster. Each record is stored before its change, and deleted after the change is undone.</summary>
internal sealed class DrainRecords(IDbContextFactory<ClusterDatabase> databases)
{
    public Task<IReadOnlyList<ExtraReplica>> ReplicasAsync(string cluster, CancellationToken cancellationToken) =>
        ListAsync<ExtraReplica>(ReplicasOf(cluster), cancellationToken);

    public Task<IReadOnlyList<SpareWorker>> SparesAsync(string cluster, CancellationToken cancellationToken) =>
        ListAsync<SpareWorker>(SparesOf(cluster), cancellationToken);

    public async Task<bool> HasAnyOfAsync(string cluster, string run, CancellationToken cancellationToken) =>
        (await SparesAsync(cluster, cancellationToken)).Any(spare => spare.Run == run)
        || (await ReplicasAsync(cluster, cancellationToken)).Any(extra => extra.Run == run);

    /// <summary>False if the drain of another node was faster.</summary>
    public async Task<bool> TryAddAsync(string cluster, ExtraReplica extra, CancellationToken cancellationToken) =>
        await ExecuteAsync($"""
            INSERT INTO Documents (Name, Json) VALUES ({NameOf(cluster, extra)}, {JsonSerializer.Serialize(extra)})
            ON CONFLICT (Name) DO NOTHING
            """, cancellationToken) > 0;

    public Task SaveAsync(string cluster, ExtraReplica extra, CancellationToken cancellationToken) =>
        WriteAsync(NameOf(cluster, extra), JsonSerializer.Serialize(extra), cancellationToken);

    public Task SaveAsync(string cluster, SpareWorker spare, CancellationToken cancellationToken) =>
        WriteAsync(SparesOf(cluster) + spare.Name, JsonSerializer.Serialize(spare), cancellationToken);

    public Task ForgetSpareAsync(string cluster, string name, CancellationToken cancellationToken) =>
        DeleteAsync(SparesOf(cluster) + name, cancellationToken);

    /// <summary>An autoscaler's minimum goes first, or it would add the replica again.</summary>
    public async Task RestoreAsync(string cluster, KubernetesApi api, ExtraReplica extra, CancellationToken cancellationToken)
    {
        string[] order = [RaisedField.Minimum, RaisedField.Replicas, RaisedField.Maximum];
        foreach (var field in extra.Fields.OrderBy(field => Array.IndexOf(order, field.Name)))
            await field.RestoreAsync(api, cancellationToken);
        await DeleteAsync(NameOf(cluster, extra), cancellationToken);
    }

    private static string ReplicasOf(string cluster) => $"{ClusterRegistry.DrainsOf(cluster)}replicas/";

    private static string SparesOf(string cluster) => $"{ClusterRegistry.DrainsOf(cluster)}spares/";

    private static string NameOf(string cluster, ExtraReplica extra) =>
        $"{ReplicasOf(cluster)}{extra.Workload.Namespace}/{extra.Workload.Name}";

    private async Task<IReadOnlyList<T>> ListAsync<T>(string folder, CancellationToken cancellationToken)
    {
        await using var database = await databases.CreateDbContextAsync(cancellationToken);
        var rows = await RecordQueries.Of(database).Documents(database, folder).ToListAsync(cancellationToken);
        return [.. rows.OrderBy(row => row.Name, StringComparer.Ordinal).Select(row => JsonSerializer.Deserialize<T>(row.Json)!)];
    }

    private Task<int> WriteAsync(string name, string json, CancellationToken cancellationToken) => ExecuteAsync(
        $"INSERT INTO Documents (Name, Json) VALUES ({name}, {json}) ON CONFLICT (Name) DO UPDATE SET Json = excluded.Json",
        cancellationToken);

    private Task<int> DeleteAsync(string name, CancellationToken cancellationToken) =>
        ExecuteAsync($"DELETE FROM Documents WHERE Name = {name}", cancellationToken);

    private Task<int> ExecuteAsync(FormattableString statement, CancellationToken cancellationToken) =>
        databases.UseAsync(database => database.Database.ExecuteSqlAsync(statement, cancellationToken), cancellationToken);
}
