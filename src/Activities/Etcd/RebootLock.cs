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

[Activity("Masterplan", "etcd", "Takes locksmith's reboot semaphore in infra-etcd for a node; waits while another machine holds it.",
    DisplayName = "Take reboot lock")]
public sealed class TakeRebootLock : NodeActivity, IUnplanned
{
    protected override async Task<Progress> AttemptAsync(ClusterScope scope, string name)
    {
        var machineId = await MachineIdAsync(scope, name);
        if (await scope.NodeAsync(name) is { RebootBegan: not null, MachineId: { } replaced } && replaced != machineId)
            await scope.Service<RebootLock>().ReleaseAsync(scope.Cluster, replaced, scope.CancellationToken);

        await scope.Registry.RememberAsync(scope.Cluster, name, row =>
            (row.MachineId, row.RebootRun, row.RebootBegan) = (machineId, scope.Run, scope.Clock.GetUtcNow()), scope.CancellationToken);
        var taking = new Change(ChangeKind.Api, $"infra-etcd: reboot lock taken for '{name}'");
        var holders = await scope.ChangeAsync([taking], () => scope.Context.GetRequiredService<RebootLock>()
            .TakeAsync(scope.Cluster, machineId, scope.CancellationToken), holders => holders is null);
        return holders is null ? Progress.Done : Progress.NotYet(await RefusalAsync(scope, holders));
    }

    /// <summary>Closes the connection again: the lock is taken on a master, which may be this node.</summary>
    private static async Task<string> MachineIdAsync(ClusterScope scope, string name)
    {
        await using var node = await scope.OpenAsync(name);
        return (await node.MustRunAsync(scope.CancellationToken, "cat", "/etc/machine-id")).Trim();
    }

    /// <summary>Only people may remove a holder that is gone: someone else may be rebooting that node.</summary>
    private static async Task<string> RefusalAsync(ClusterScope scope, IReadOnlyList<string> holders)
    {
        var names = (await scope.Registry.NodesAsync(scope.Cluster, scope.CancellationToken)).Where(row => row.MachineId is not null)
            .ToDictionary(row => row.MachineId!, row => row.Name, StringComparer.Ordinal);
        var held = string.Join(", ", holders.Select(id => names.TryGetValue(id, out var node) ? $"'{node}' (machine {id})"
            : $"machine {id}, which is no node that was rebooted from here"));
        return $"The reboot lock of cluster '{scope.Cluster}' is held "
            + $"by {held}. If nothing reboots there any more, free it with `masterplan maintenance {scope.Cluster} --unlock {holders[0]}`";
    }
}

[Activity("Masterplan", "etcd", "Releases locksmith's reboot semaphore for a node, and records how long the node took.",
    DisplayName = "Release reboot lock")]
public sealed class GiveRebootLockBack : NodeActivity, IUnplanned
{
    protected override async Task<Progress> AttemptAsync(ClusterScope scope, string name)
    {
        var memory = await scope.Registry.NodeAsync(scope.Cluster, name, scope.CancellationToken);
        if (memory.MachineId is null || memory.RebootBegan is not { } began)
            return Progress.Done;
        var release = new Change(ChangeKind.Api, $"infra-etcd: reboot lock released for '{name}'");
        await scope.ChangeAsync([release],
            () => scope.Context.GetRequiredService<RebootLock>().ReleaseAsync(scope.Cluster, memory.MachineId, scope.CancellationToken));
        var took = scope.Clock.GetUtcNow() - began;
        var minutes = scope.Tempo.ToCloud(took).TotalMinutes;
        await scope.Registry.RememberAsync(scope.Cluster, name,
            row => (row.RebootRun, row.RebootBegan, row.RebootMinutes) = (null, null, minutes), scope.CancellationToken);
        await AwaitedReboot.EndAsync(scope, name);
        scope.Context.JournalData["Minutes"] = Math.Round(took.TotalMinutes, 1);
        return Progress.Done;
    }
}
