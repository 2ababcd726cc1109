using Masterplan.Activities.Nodes;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Certificates.Rotation;

[Activity("Masterplan", "Nodes", "Waits until a node runs the static pods of its current files.", DisplayName = "Wait for static pods")]
public sealed class WaitForStaticPods : NodeActivity, IUnplanned
{
    protected override async Task<Progress> AttemptAsync(ClusterScope scope, string name)
    {
        var desired = await scope.ConfigurationAsync(name);
        await using var node = await scope.OpenAsync(name);
        return await StaticPodChange.WaitAsync(scope, node, desired.StaticPods);
    }
}
