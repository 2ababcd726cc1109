using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Kubernetes;

[Activity("Masterplan", "Kubernetes", "Deletes the Node object of a node whose instance is gone. A running kubelet would register again.",
    DisplayName = "Delete Node object")]
public sealed class DeleteNodeObject : NodeActivity, IPreviewed, IOnlyChanges
{
    protected override async Task<Progress> AttemptAsync(ClusterScope scope, string name)
    {
        await scope.DeleteNodeObjectAsync(await scope.AnyApiServerAsync(), name);
        return Progress.Done;
    }

    private protected override bool CleansUpAfter(ClusterScope scope, string name) =>
        name.StartsWith($"{scope.Cluster}-", StringComparison.Ordinal)
        && scope.Plan.FindNode($"{scope.Cluster}-{name}") is null;
}
