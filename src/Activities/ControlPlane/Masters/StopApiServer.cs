using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.ControlPlane.Masters;

[Activity("Masterplan", "Nodes",
    "Stops the API server, controller manager and scheduler of a master. "
        + "Clients get time to change to another master. A bootstrap starts them again.",
    DisplayName = "Stop API server")]
[Needs(Need.Master)]
public sealed class StopApiServer : NodeActivity, IPreviewed, IDisruptsNode
{
    private static readonly string[] Pods =
        [StaticPods.ApiServer, StaticPods.ControllerManager, StaticPods.Scheduler];

    private static IEnumerable<string> Manifests => Pods.Select(pod => $"{NodePaths.Manifests}/{pod}.yaml");

    protected override async Task<Progress> AttemptAsync(ClusterScope scope, string name)
    {
        if (await scope.FindInstanceAsync(name) is not { SshAddress: { } address })
            return Progress.Done;

        var permission = await scope.Interlock.AskAsync(scope, name, Stakes.ApiServer);
        if (!permission.IsDone)
            return permission;

        ControlPlaneReservation.Take(scope.Service<ReservationBook>(), scope.Cluster, scope.Run);
        var api = scope.Service<IKubernetesClients>().At(scope.Cluster, address, scope.Plan.Spec.Kubernetes.ApiPort);
        try
        {
            return await StopAsync(scope, name);
        }
        catch (NodeException exception) when (exception.IsTransient)
        {
            // A lost master has nothing to stop.
            if (await api.IsReadyAsync(scope.CancellationToken))
                throw;
            return Progress.Done;
        }
    }

    async Task IPreviewed.PreviewAsync(ClusterScope scope)
    {
        if (await scope.FindInstanceAsync(NodeOf(scope)) is { SshAddress: not null })
            await StopAsync(scope, NodeOf(scope));
    }

    internal static List<Change> ChangesOn(string master) =>
        [.. Manifests.Select(path => Change.Of(Verbs.Remove, Subjects.File, path, master))];

    internal static async Task<Progress> StopAsync(ClusterScope scope, string name)
    {
        await using var node = await scope.OpenAsync(name);
        var manifests = await node.InspectAsync([.. Manifests], scope.CancellationToken);
        await scope.RemoveAsync(node, [.. manifests.Keys]);

        if (!await node.ListensAsync(scope.Plan.Spec.Kubernetes.ApiPort, scope.CancellationToken))
            return Progress.Done;

        // Only the kubelet stops a pod whose manifest is gone.
        var inactive = await node.InactiveAsync([NodeUnits.Kubelet], scope.CancellationToken);
        if (inactive.Count > 0)
            return Progress.Done;

        return Progress.NotReady(name, $"The API server of '{name}' is stopping");
    }
}
