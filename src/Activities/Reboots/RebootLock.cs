using System.Text.Json.Serialization;

namespace Masterplan.Activities.Etcd;

public sealed class RebootLock(ClusterRegistry registry, ResourceLedger ledger, INodeConnector nodes, ClusterSecrets secrets)
{
    /// <summary>Null if the machine holds the semaphore now; otherwise the machine ids of its holders.</summary>
    public Task<IReadOnlyList<string>?> TakeAsync(string cluster, string machineId, CancellationToken cancellationToken) => ChangeAsync(
        cluster,
        semaphore => semaphore.IsHeldBy(machineId) ? (semaphore, null)
            : semaphore.TakenBy(machineId) is { } taken ? (taken, null) : (semaphore, semaphore.Holders ?? []),
        cancellationToken);

    public Task ReleaseAsync(string cluster, string machineId, CancellationToken cancellationToken) => ChangeAsync(
        cluster, semaphore => (semaphore.IsHeldBy(machineId) ? semaphore.ReleasedBy(machineId) : semaphore, null), cancellationToken);

    /// <summary>Releases it for all other machines.</summary>
    internal Task KeepOnlyAsync(string cluster, IReadOnlyList<string> machineIds, CancellationToken cancellationToken) => ChangeAsync(
        cluster,
        semaphore => ((semaphore.Holders ?? []).Except(machineIds).Aggregate(semaphore, (held, id) => held.ReleasedBy(id)), null),
        cancellationToken);

    private async Task<IReadOnlyList<string>?> ChangeAsync(string cluster,
        Func<RebootSemaphore, (RebootSemaphore Next, IReadOnlyList<string>? Refusal)> change, CancellationToken cancellationToken)
    {
        var (plan, held) = (await registry.PlanAsync(cluster, cancellationToken), await ledger.ListAsync(cluster, cancellationToken));
        var masters = NodeTarget.MastersOf(plan, held, secrets);
        if (masters.Count == 0)
            throw new NodeException($"Cluster '{cluster}' has no masters yet, so nothing holds its reboot semaphore.", isTransient: false);
        await using var node = await nodes.OpenAnyAsync(masters, cancellationToken);
        var etcdctl = new EtcdCtl(node, EtcdCluster.Infra, held.MasterAddresses(plan));
        while (true)
        {
            var (json, version) = await etcdctl.ReadAsync(RebootSemaphore.Key, cancellationToken);
            var (next, refusal) = change(Parse(json));
            if (refusal is not null || next.ToJson() == json
                || await etcdctl.PutIfAsync(RebootSemaphore.Key, version, next.ToJson(), cancellationToken))
                return refusal;
            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    private static RebootSemaphore Parse(string? json)
    {
        try
        {
            return json is null ? new() : RebootSemaphore.Parse(json);
        }
        catch (JsonException exception)
        {
            throw new EtcdException($"infra-etcd holds '{json}' under '{RebootSemaphore.Key}', which is no "
                + $"reboot semaphore: {exception.Message} Delete the key with etcdctl, then retry the step.", isTransient: false);
        }
    }
}

// Key and JSON are those of flatcar/locksmith (lock/semaphore.go and pull request 12), so that locksmithctl understands them.
public sealed record RebootSemaphore
{
    public const string Key = "coreos.com/updateengine/rebootlock/semaphore";

    [JsonPropertyName("semaphore")]
    public int Free { get; init; } = 1;

    [JsonPropertyName("max")]
    public int Max { get; init; } = 1;

    [JsonPropertyName("holders")]
    public IReadOnlyList<string>? Holders { get; init; }

    public static RebootSemaphore Parse(string json) =>
        JsonSerializer.Deserialize<RebootSemaphore>(json) ?? throw new JsonException("null is no semaphore.");

    public bool IsHeldBy(string machineId) => Holders?.Contains(machineId, StringComparer.Ordinal) == true;

    public RebootSemaphore? TakenBy(string machineId) =>
        Free <= 0 ? null : this with { Free = Free - 1, Holders = [.. (Holders ?? []).Append(machineId).Order(StringComparer.Ordinal)] };

    public RebootSemaphore ReleasedBy(string machineId) =>
        this with { Free = Free + 1, Holders = [.. (Holders ?? []).Where(holder => holder != machineId)] };

    public string ToJson() => JsonSerializer.Serialize(this);
}
