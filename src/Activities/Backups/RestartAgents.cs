using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Records;
using Masterplan.Activities.Scopes;
using Masterplan.Activities.Steps;

namespace Masterplan.Activities.Nodes;

[Activity("Masterplan", "Nodes",
    "Restarts flanneld and the kubelet of every node once, which then register again. Containers continue.",
    DisplayName = "Restart node agents")]
public sealed class RestartAgents : ClusterActivity, IPreviewed
{
    [Input(DisplayName = "Node", Description = "Retired: limits the step to one node.", IsBrowsable = false)]
    public Input<string> Node { get; set; } = default!;

    protected override Task<Progress> AttemptAsync(ClusterScope scope) =>
        scope.OnEachAsync(scope.NamedOrAll(Node, scope.Plan.AllNodes), node => RestartAsync(scope, node));

    Task IPreviewed.PreviewAsync(ClusterScope scope) => AttemptAsync(scope);

    private static async Task<Progress?> RestartAsync(ClusterScope scope, INode node)
    {
        var mark = TextFile.Readable(NodePaths.AgentsRestarted, $"{scope.Run}\n");
        var found = await node.InspectAsync([mark.Path], scope.CancellationToken);
        if (found.GetValueOrDefault(mark.Path) == mark.Fact)
            return null;

        string[] agents = scope.Plan.Spec.Network.IsFlannel()
            ? [NodeUnits.Flanneld, NodeUnits.Kubelet]
            : [NodeUnits.Kubelet];
        await scope.RestartAsync(node, agents);
        await node.UploadAsync([mark], scope.CancellationToken);
        return null;
    }
}
