using k8s.Models;
using Masterplan.Activities.Drains;
using Masterplan.Activities.Etcd;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Drain;
using Masterplan.Activities.Kubernetes.Marks;
using Masterplan.Activities.Records;
using Masterplan.Activities.Scopes;
using Masterplan.Activities.Workloads;

namespace Masterplan.Activities.Cleanup;

/// <summary>
/// Removes the temporary changes that no run claims. A cancel leaves them if the cluster does not answer,
/// and a restore brings back those of the backup.
/// </summary>
internal sealed class StrayMarkers(ClusterScope scope, KubernetesApi api, Func<string, Task<bool>> isClaimedBy)
{
    private readonly CancellationToken _token = scope.CancellationToken;
    private readonly DrainRecords _records = scope.Service<DrainRecords>();

    public async Task RemoveAsync()
    {
        var hasSpares = (await _records.SparesAsync(scope.Cluster, _token)).Count > 0;
        foreach (var node in await api.NodesAsync(_token))
            await RemoveFromAsync(node, keepsTaint: hasSpares);

        foreach (var extra in await _records.ReplicasAsync(scope.Cluster, _token))
        {
            if (!await isClaimedBy(extra.Run))
                await ExtraReplicas.RestoreAsync(scope, api, extra);
        }

        foreach (var node in await scope.NodesAsync())
        {
            if (node is { RebootRun: { } run, MachineId: { } machine } && !await isClaimedBy(run))
                await ReleaseRebootLockAsync(node.Name, machine);
        }
    }

    /// <summary>Lists the cordons that the previewed run removes at its end.</summary>
    public async Task PreviewAsync(Preview preview)
    {
        foreach (var node in await api.NodesAsync(_token))
        {
            var name = node.Name();
            if (preview.IsGone(ResourceKinds.Instance, name) || preview.GetsNewMachine(name))
                continue;
            if (node.GetAnnotation(Cordon.Annotation) is not { } run)
                continue;

            // The run starts a closed machine, and waits for its node.
            var endsReady = node.IsReady() || preview.Closed.ContainsKey(name);
            if (endsReady && !await isClaimedBy(run))
                preview.Changes.Enqueue(Cordon.Removing(name));
        }
    }

    /// <summary>The records know nothing of these, because they ended after the backup.</summary>
    public async Task RemoveRestoredAsync()
    {
        var extras = await _records.ReplicasAsync(scope.Cluster, _token);
        var recorded = extras.Select(extra => extra.Workload).ToList();
        foreach (var deployment in await api.ItemsAsync("/apis/apps/v1/deployments", _token))
        {
            var metadata = deployment["metadata"]!;
            var workload = new WorkloadId(WorkloadId.Deployment, $"{metadata["namespace"]}", $"{metadata["name"]}");
            if (!recorded.Contains(workload) && RaisedField.FindReplicas(workload, deployment) is { } raised)
                await scope.ChangeAsync([ExtraReplicas.Removing(workload)], () => raised.RestoreAsync(api, _token));
        }

        var rows = await scope.NodesAsync();
        var rebooting = rows.Where(node => node.RebootRun is not null).Select(node => node.MachineId!);
        await scope.Service<RebootLock>().KeepOnlyAsync(scope.Cluster, [.. rebooting], _token);
    }

    /// <summary>A node that is not Ready keeps its cordon, because its volumes may depend on the taint beside it.</summary>
    private async Task RemoveFromAsync(V1Node node, bool keepsTaint)
    {
        if (node.GetAnnotation(Cordon.Annotation) is not { } run)
        {
            if (!keepsTaint)
                await PendingDrain.RemoveAsync(scope, api, node);
        }
        else if (node.IsReady() && !await isClaimedBy(run))
        {
            await scope.ChangeAsync([Cordon.Removing(node.Name())], () => Cordon.RemoveAsync(api, node, _token));
        }
    }

    private async Task ReleaseRebootLockAsync(string node, string machine)
    {
        await scope.Service<RebootLock>().ReleaseAsync(scope.Cluster, machine, _token);
        await scope.RememberAsync(node, row => (row.RebootRun, row.RebootBegan) = (null, null));
    }
}
