using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Rehearsal.Virtual;

namespace Masterplan.Simulator.Checks;

/// <summary>A repair deletes only a master that has failed, beside peers that have not, and at most one a day.</summary>
internal sealed class MasterRepairs(Scene scene)
{
    private DateTimeOffset _lastDeletion;

    public void Check(List<NodeChange> changes, IReadOnlyList<NodeState> nodes)
    {
        // A fresh injury may be the deletion itself, or may have followed the repair's last look.
        if (!scene.Runs.Has(WorkflowIds.MasterRepair) || scene.Injuries.HasFresh)
            return;

        var deleted = changes.Where(change => change.After is null).Select(change => change.Before);
        foreach (var master in deleted.Where(node => scene.IsMaster(node) && scene.Built.Contains(node.Id)))
        {
            if (FaultOf(master, nodes) is { } fault)
                scene.Break(Promise.Nodes, $"A repair has deleted '{master.Name}', although {fault}.");

            _lastDeletion = scene.Now;
        }
    }

    private string? FaultOf(NodeState master, IReadOnlyList<NodeState> nodes)
    {
        var members = nodes.Count(node => scene.IsMaster(node) && node.Etcds.Count == EtcdCluster.All.Count);
        if (!scene.Injuries.Open.ContainsKey(master.Name))
            return "it had not failed";
        if (members < scene.Plan.Masters.Count - 1)
            return "another member of etcd was away";

        return scene.Now - _lastDeletion < TimeSpan.FromHours(23) ? "it had replaced a master on the same day" : null;
    }
}
