using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Nodes.Workers;

[Activity("Masterplan", "Clusters", "Fails if the node is not a worker of the cluster.",
    DisplayName = "Check worker")]
public sealed class CheckWorker : NodeActivity, IPreviewed
{
    protected override Task<Progress> AttemptAsync(ClusterScope scope, string name)
    {
        Check(scope, name);
        return Task.FromResult(Progress.Done);
    }

    internal static void Check(ClusterScope scope, string name)
    {
        if (scope.NodeNamed(name).Role == NodeRole.Worker)
            return;

        var problem = $"It is a master. Replace it with `masterplan master-replace {scope.Cluster} {name}`.";
        throw new ConfigurationException($"Node '{name}'", "", problem) { Input = "Node" };
    }
}
