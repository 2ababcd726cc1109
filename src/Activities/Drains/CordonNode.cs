using Masterplan.Activities.Records;
using Masterplan.Activities.Scopes;
using Masterplan.Activities.Steps;
using Masterplan.Activities.Workloads;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Activities.Kubernetes.Drain;

[Activity("Masterplan", "Kubernetes", "Keeps new pods off a node. Does nothing if the node is not registered.",
    DisplayName = "Cordon node")]
[FlowNode(StepVerdict.Done, IMayFail.Port)]
public sealed class CordonNode : NodeActivity, IPreviewed, IOnlyChanges, IDisruptsNode, IMayFail
{
    [Output(DisplayName = "Error", Description = IMayFail.AboutError)]
    public Output<string> Error { get; set; } = default!;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope, string name)
    {
        var api = await scope.AnyApiServerAsync();
        if (await api.NodeAsync(name, scope.CancellationToken) is { } node)
            await Cordon.AddAsync(scope, api, node);
        return Progress.Done;
    }

    Task IPreviewed.PreviewAsync(ClusterScope scope)
    {
        FutureCluster.NoteCordon(scope, NodeOf(scope), isSet: true);
        return AttemptAsync(scope);
    }
}
