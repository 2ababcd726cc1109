using k8s.Models;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Marks;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Nodes.Drains;

[Activity("Masterplan", "Kubernetes",
    "Taints workers with PreferNoSchedule until they are uncordoned, so that evicted pods avoid them.",
    DisplayName = "Mark pending drains")]
public sealed class MarkPendingDrains : ClusterActivity, IPreviewed, IOnlyChanges
{
    [Input(
        DisplayName = "Workers",
        Description = "The names of the workers that will be drained. All other nodes lose the taint.")]
    public Input<List<string>> Workers { get; set; } = new(new List<string>());

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var pending = scope.Context.Get(Workers) ?? [];
        var api = await scope.AnyApiServerAsync();
        foreach (var node in await api.NodesAsync(scope.CancellationToken))
        {
            if (pending.Contains(node.Name()))
                await PendingDrain.AddAsync(scope, api, node);
            else
                await PendingDrain.RemoveAsync(scope, api, node);
        }

        return Progress.Done;
    }

    Task IPreviewed.PreviewAsync(ClusterScope scope) =>
        scope.DescribeIfDrawnAsync("The named workers get the taint PreferNoSchedule, and all others lose it.");
}
