using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Driver;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Backups;

[Activity("Masterplan", "Nodes",
    "Restarts flanneld and the kubelet of every node once, which then register again. Containers continue.",
    DisplayName = "Restart node agents")]
public sealed class RestartAgents : ClusterActivity, IPreviewed
{
    private static readonly TimeSpan CloudPatience = TimeSpan.FromSeconds(10);

    [Input(DisplayName = "Node", Description = "Retired: limits the step to one node.", IsBrowsable = false)]
    public Input<string> Node { get; set; } = default!;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var queue = new RestartQueue(scope);
        var isAnyQueued = false;
        try
        {
            return await scope.OnEachAsync(scope.NamedOrAll(Node, await ExistingAsync(scope)), AdvanceAsync);
        }
        finally
        {
            // A node that does not answer must not use up the time of those in the queue.
            if (isAnyQueued)
                RenewDeadline(scope.Context);
        }

        async Task<Progress> AdvanceAsync(INode node)
        {
            var mark = TextFile.Readable(NodePaths.AgentsRestarted, $"{scope.Run}\n");
            var found = await node.InspectAsync([mark.Path], scope.CancellationToken);
            if (found.GetValueOrDefault(mark.Path) == mark.Fact)
                return await queue.LeaveAsync(node, pods: [], isUrgent: true);

            var isWorker = scope.Plan.Node(node.Name).Role == NodeRole.Worker;
            var withFlannel = scope.Plan.Spec.Network.IsFlannel()
                && (!isWorker || await KnowsAnyMasterAsync(scope, node));
            var needsPlace = withFlannel && isWorker;
            if (needsPlace && await queue.EnterAsync(node) is { IsDone: false } queued)
            {
                isAnyQueued = true;
                return queued;
            }

            string[] agents = withFlannel ? [NodeUnits.Flanneld, NodeUnits.Kubelet] : [NodeUnits.Kubelet];
            await scope.RestartAsync(node, agents);
            await node.UploadAsync([mark], scope.CancellationToken);
            return needsPlace ? Progress.NotReady(node.Name, $"Node '{node.Name}' restarts its agents") : Progress.Done;
        }
    }

    /// <summary>The address of a deleted worker may belong to another machine by now. Without the cloud, its host key shows that.</summary>
    private static async Task<IEnumerable<PlannedNode>> ExistingAsync(ClusterScope scope)
    {
        var seen = await Observed.ReadAsync(scope, "The instances", CloudPatience, CloudLists.InstancesAsync);
        if (seen.Value is not { } listed)
            return scope.Plan.AllNodes;

        var ids = listed.Where(instance => !instance.IsLeaving).Select(instance => $"{instance.Id}");
        var held = await scope.HeldAsync();
        var names = held.IntersectBy(ids, entry => entry.ResourceId).Select(entry => entry.Name);
        return scope.Plan.Masters.Concat(scope.Plan.Workers.IntersectBy(names, worker => worker.Name));
    }

    /// <summary>
    /// After the loss of all masters, flanneld would not start. It restarts when it gets their new addresses.
    /// </summary>
    private static async Task<bool> KnowsAnyMasterAsync(ClusterScope scope, INode worker)
    {
        var read = new NodeCommand("cat", $"{NodePaths.Units}/{NodeUnits.Flanneld}");
        var unit = await worker.AskAsync(read, scope.CancellationToken);
        var masters = await scope.MasterAddressesAsync();
        return masters.Any(master => unit.Output.Contains($"//{master.Value}:", StringComparison.Ordinal));
    }
}
