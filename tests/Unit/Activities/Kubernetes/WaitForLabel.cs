using System.ComponentModel.DataAnnotations;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Authoring;

namespace Masterplan.Activities.Tests.Kubernetes;

[Activity("Masterplan", "Kubernetes", "Waits until a node has a label.", DisplayName = "Wait for label")]
public sealed class WaitForLabel : ClusterActivity, IUnplanned
{
    [Required]
    [Input(DisplayName = "Node", Description = "The node's name.")]
    public Input<string> Node { get; set; } = default!;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var api = await scope.AnyApiServerAsync();
        var node = await api.NodeAsync(scope.Context.Get(Node)!, scope.CancellationToken);
        if (node?.Metadata.Labels?.ContainsKey("ready-for-work") != true)
            return Progress.NotYet("The label is missing");

        return Progress.Done;
    }
}
