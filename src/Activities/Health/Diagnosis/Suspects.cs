using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Health.Diagnosis;

/// <summary>Decides which nodes may keep a step waiting. The snapshot needs only the part Nodes.</summary>
/// <param name="cause">Of the wait.</param>
/// <param name="own">The node on which the step works. Empty if it has none.</param>
/// <param name="snapshot">Of the whole cluster.</param>
internal sealed class Suspects(Cause cause, string own, ClusterSnapshot snapshot)
{
    private const int MostWorkers = 5;

    public ClusterSnapshot Snapshot => snapshot;

    /// <summary>The nodes that look unwell from outside. Those that certainly block the step come first.</summary>
    public List<string> Names
    {
        get
        {
            var unwell = snapshot.Plan.AllNodes.Select(node => node.Name).Where(LooksUnwell).ToList();
            var others = AwaitsPods ? unwell.Where(node => !IsMaster(node)) : [];
            var ordered = unwell.Where(Blocks).OrderByDescending(IsNamed).Union(others);
            return [.. ordered.Take(snapshot.Plan.Masters.Count + MostWorkers)];
        }
    }

    private bool IsApiDown => snapshot.Nodes.Value is null;

    private bool MayNeedAny => cause is Cause.ClusterUnhealthy or Cause.OperationOpen;

    private bool AwaitsPods => cause is Cause.PodsNotReady or Cause.ApplicationFails or Cause.NotDrained or Cause.WebhookDown;

    /// <summary>False for a wait that no node can explain, such as that for a lock, a person or the cloud, and for a known loss.</summary>
    public static bool MayConcern(Cause cause) => cause
        is (Cause.OfNode and not (Cause.MachineStopped or Cause.MachineSilent))
        or Cause.NodeRefuses or Cause.NotDrained or Cause.MasterAway or Cause.EtcdUnhealthy
        or Cause.ApiUnavailable or Cause.ApiRefuses or Cause.WebhookDown or Cause.ClusterUnhealthy or Cause.UpgradeBlocked
        or Cause.PodsNotReady or Cause.ApplicationFails or Cause.OperationOpen or Cause.Other;

    public static async Task<Suspects> FindAsync(ClusterScope scope, Cause cause)
    {
        var own = (scope.Context.Activity as ClusterActivity)?.NodeIn(scope) ?? "";
        return new(cause, own, await new ClusterObserver(scope).TakeAsync(SnapshotParts.Nodes));
    }

    /// <summary>Whether the loss of this node explains the wait.</summary>
    public bool Blocks(string node)
    {
        if (Needs(node) || (node == own && cause is Cause.NodeRefuses or Cause.Other))
            return true;
        if (cause is Cause.MasterAway)
            return IsMaster(node) && node != own;
        if (IsMaster(node))
            return IsApiDown || MayNeedAny || cause is Cause.EtcdUnhealthy;

        var hasWorker = snapshot.Plan.Workers.Any(worker => snapshot.IsReady(worker.Name));
        return !IsApiDown && (MayNeedAny || (AwaitsPods && !hasWorker));
    }

    /// <summary>Whether the wait can end only when this node is back.</summary>
    public bool Needs(string node) => cause switch
    {
        Cause.MasterAway { NeedsAll: true } => IsMaster(node),
        Cause.MasterAway => IsMaster(node) && node != own && snapshot.Plan.Masters.Count <= 3,
        Cause.UpgradeBlocked => true,
        _ => IsNamed(node),
    };

    public bool IsMaster(string node) => snapshot.Plan.FindNode(node)?.Role == NodeRole.Master;

    private bool IsNamed(string node) => cause is Cause.OfNode named && named.Node == node;

    /// <summary>Kubernetes calls a lost node Ready for up to a minute.</summary>
    private bool LooksUnwell(string node) =>
        !snapshot.IsReady(node)
        || (IsMaster(node) && !snapshot.ReadyApiServers.Contains(node))
        || (cause is Cause.NodeUnreachable && IsNamed(node));
}
