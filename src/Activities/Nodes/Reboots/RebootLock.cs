using System.Text.Json.Serialization;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.ControlPlane.Etcd;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;

namespace Masterplan.Activities.Nodes.Reboots;

internal sealed class RebootLock(
    ClusterRegistry registry, ResourceLedger ledger, INodeConnector nodes, ClusterSecrets secrets)
{
    /// <summary>Null if the machine holds the semaphore now; otherwise the machine ids of its holders.</summary>
    public Task<IReadOnlyList<string>?> TakeAsync(string cluster, string machineId, CancellationToken cancellationToken) =>
        ChangeAsync(cluster, semaphore =>
        {
            if (semaphore.IsHeldBy(machineId))
                return (semaphore, null);

            if (semaphore.TakenBy(machineId) is { } taken)
                return (taken, null);

            return (semaphore, semaphore.Holders ?? []);
        }, cancellationToken);

    public Task ReleaseAsync(string cluster, string machineId, CancellationToken cancellationToken) =>
        ChangeAsync(cluster, semaphore =>
        {
            if (semaphore.IsHeldBy(machineId))
                return (semaphore.ReleasedBy(machineId), null);

            return (semaphore, null);
        }, cancellationToken);

    /// <summary>Releases it for all other machines.</summary>
    internal Task KeepOnlyAsync(string cluster, IReadOnlyList<string> machineIds, CancellationToken cancellationToken) =>
        ChangeAsync(cluster, semaphore =>
        {
            var others = (semaphore.Holders ?? []).Except(machineIds);
            var released = others.Aggregate(semaphore, (held, id) => held.ReleasedBy(id));
            return (released, null);
        }, cancellationToken);

    private async Task<IReadOnlyList<string>?> ChangeAsync(
        string cluster,
        Func<RebootSemaphore, (RebootSemaphore Next, IReadOnlyList<string>? Refusal)> change,
        CancellationToken cancellationToken)
    {
        var plan = await registry.PlanAsync(cluster, cancellationToken);
        var held = await ledger.ListAsync(cluster, cancellationToken);
        var masters = NodeTarget.MastersOf(plan, held, secrets);
        if (masters.Count == 0)
        {
            throw new NodeException(
                $"Cluster '{cluster}' has no masters yet, so nothing holds its reboot semaphore.",
                isTransient: false);
        }

        await using var node = await nodes.OpenAnyAsync(masters, cancellationToken);
        var etcdctl = new EtcdCtl(node, EtcdCluster.Infra, held.MasterAddresses(plan));
        while (true)
        {
            var (json, version) = await etcdctl.ReadAsync(RebootSemaphore.Key, cancellationToken);
            var (next, refusal) = change(Parse(json));
            if (refusal is not null)
                return refusal;

            var nextJson = next.ToJson();
            if (nextJson == json || await etcdctl.PutIfAsync(RebootSemaphore.Key, version, nextJson, cancellationToken))
                return null;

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
            throw new EtcdException(
                $"infra-etcd holds '{json}' under '{RebootSemaphore.Key}', which is no reboot semaphore: {exception.Message} "
                + "Delete the key with etcdctl, then retry the step.",
                isTransient: false);
        }
    }
}

// Key and JSON are those of flatcar/locksmith (lock/semaphore.go and pull request 12), so that locksmithctl understands them.
internal sealed record RebootSemaphore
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

    public RebootSemaphore? TakenBy(string machineId)
    {
        if (Free <= 0)
            return null;

        var holders = (Holders ?? []).Append(machineId).Order(StringComparer.Ordinal);
        return this with { Free = Free - 1, Holders = [.. holders] };
    }

    public RebootSemaphore ReleasedBy(string machineId)
    {
        var holders = (Holders ?? []).Where(holder => holder != machineId);
        return this with { Free = Free + 1, Holders = [.. holders] };
    }

    public string ToJson() => JsonSerializer.Serialize(this);
}
