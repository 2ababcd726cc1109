using Masterplan.Activities.Clusters.Records;
using Masterplan.Rehearsal.Kubernetes.Controllers;
using Masterplan.Rehearsal.Kubernetes.Objects;
using Masterplan.Rehearsal.Virtual;
using Masterplan.Simulator.Events;

namespace Masterplan.Simulator.Checks;

/// <summary>An application keeps a working pod while its new pods cannot pull their image.</summary>
internal sealed class LastReplica(Scene scene)
{
    private List<(string Uid, string? Node)> _working = [];

    private bool IsRecovering =>
        scene.Runs.Has(
            WorkflowIds.Rollback, WorkflowIds.WorkerRepair, WorkflowIds.Restore, WorkflowIds.Recovery);

    public void Check(IReadOnlyList<NodeState> nodes)
    {
        var (before, pods) = (_working, RegistryEvents.PodsOf(scene));
        _working = [.. pods.Where(Budgets.IsReady).Select(pod => (pod.Uid(), pod.NodeName()))];
        if (_working.Count > 0 || scene.Runs.Active.Count == 0 || IsRecovering)
            return;

        var cannotPull = pods
            .SelectMany(pod => pod.Items("status", "containerStatuses"))
            .Any(container => container.Text("state", "waiting", "reason") == "ImagePullBackOff");
        var hosts = before.ExceptBy(pods.Select(pod => pod.Uid()), pod => pod.Uid).Select(pod => pod.Node);
        var sound = nodes.Where(node => node.IsReady && !scene.Injuries.Open.ContainsKey(node.Name));
        if (cannotPull && sound.FirstOrDefault(node => hosts.Contains(node.Name)) is { } host)
            scene.Break(
                Promise.Replica, $"The last working pod of an application was taken from '{host.Name}'.");
    }
}
