using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Activities.ControlPlane.Masters;

[Activity("Masterplan", "etcd",
    "Waits until the masters that stay have healthy etcd members and ready API servers.",
    DisplayName = "Wait for staying masters")]
public sealed class WaitForStayingMasters : MasterRemovalActivity, IPreviewed, ISafeguard
{
    private protected override async Task<Progress> AttemptAsync(ClusterScope scope, MasterRemoval masters)
    {
        await using var node = await scope.OpenAsync(masters.Staying[0]);
        foreach (var cluster in EtcdCluster.All)
        {
            var (next, _) = await EtcdShrink.ObserveAsync(scope, node, cluster, masters);
            if (next is EtcdShrink.Wait wait)
                return Progress.NotYet(new Cause.EtcdUnhealthy(), $"{cluster.Id}-etcd: {wait.Why}");
        }

        var clients = scope.Service<IKubernetesClients>();
        foreach (var master in masters.Staying)
        {
            var instance = await scope.InstanceAsync(master);
            var apiServer = await scope.WaitForApiServerAsync(master);
            if (!apiServer.IsDone)
                return apiServer;
        }

        return Progress.Done;
    }

    Task IPreviewed.PreviewAsync(ClusterScope scope) => scope.GateAsync(AttemptAsync);
}
