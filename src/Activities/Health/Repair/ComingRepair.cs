using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Health.Findings;

namespace Masterplan.Activities.Health.Repair;

/// <summary>Says in the finding of a failed node whether its repair is coming, and when.</summary>
internal static class ComingRepair
{
    public static Condition AddTo(Condition finding, ClusterSnapshot snapshot, RepairRecord record, bool isPaused)
    {
        if (finding is not { IsOfFailedNode: true, IsFalse: true, IsFinding: true, Node: not null } || snapshot.Nodes.Value is null)
            return finding;

        var sentence = Describe(snapshot, record, finding.Node, isPaused);
        return sentence is null ? finding : finding.AdviseAlso(sentence);
    }

    /// <summary>Null if the spec asks for no repair of this node, or one is under way.</summary>
    private static string? Describe(ClusterSnapshot snapshot, RepairRecord record, string node, bool isPaused)
    {
        var spec = snapshot.Plan.Spec;
        var failed = FailedNodes.Of(snapshot.Built, snapshot.Nodes.Value!.Values);
        var isMaster = snapshot.Plan.FindNode(node)?.Role == NodeRole.Master;
        var isRepaired = isMaster ? MasterRepairPolicy.IsOn(spec) && snapshot.IsLost(node) : spec.Repair.Enabled;
        if (!isRepaired || record.Current?.Node == node || record.Master?.Node == node)
            return null;
        if (isPaused)
            return "No automatic repair is coming, because the schedule of repairs is paused or retracted.";
        if (ObstacleOf(snapshot, record, failed, node) is { } obstacle)
            return $"No automatic repair is coming, because {obstacle}.";

        // A check that has noticed the node shows that a server runs.
        if (!record.UnhealthySince.TryGetValue(node, out var since))
            return $"Otherwise, a running server repairs it once it has not been Ready for {spec.Repair.AfterMinutes} minutes.";

        var due = since.AddMinutes(spec.Repair.AfterMinutes);
        if (record.Failed.TryGetValue(node, out var failure))
            due = failure.At + RepairPolicy.PauseAfterFailure;

        return $"Otherwise, its automatic repair is due at {due.UtcDateTime:HH:mm} UTC.";
    }

    private static string? ObstacleOf(ClusterSnapshot snapshot, RepairRecord record, FailedNodes failed, string node)
    {
        var policy = new RepairPolicy(snapshot.Plan.Spec, snapshot.At);
        if (FailedNodes.IsCordonedByOthers(snapshot.FindNode(node)))
            return "somebody has cordoned it";
        if (snapshot.Plan.FindNode(node)?.Role == NodeRole.Master)
            return failed.Masters.Any(master => master.Name != node) ? "another master is not Ready either" : null;
        if (policy.IsBraked(failed))
            return "too many workers have failed at once";

        return policy.IsLimitReached(record) ? "repair.perDay is used up" : null;
    }
}
