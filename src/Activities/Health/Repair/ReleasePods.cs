using k8s.Models;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Marks;
using Masterplan.Activities.Kubernetes.Workloads;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale.Instances;

namespace Masterplan.Activities.Health.Repair;

[Activity("Masterplan", "Repair",
    "Marks a stopped worker as out of service, deletes its pods, and waits until its volumes are free for other nodes.",
    DisplayName = "Release pods and volumes")]
[Needs(Need.Worker)]
public sealed class ReleasePods : NodeActivity, IPreviewed, IOnlyChanges
{
    protected override async Task<Progress> AttemptAsync(ClusterScope scope, string name)
    {
        var isStoppedInPlan = scope.HasPassed<StopInstance>();
        if (!isStoppedInPlan && await new BrokenWorker(scope, name).FindInstanceAsync() is { State: not InstanceState.Stopped })
        {
            throw new NodeException($"The instance of '{name}' is not stopped, so its pods may still write to their volumes. "
                + "Stop it, then retry the step.", isTransient: false);
        }

        var api = await scope.AnyApiServerAsync();
        if (await api.NodeAsync(name, scope.CancellationToken) is { } node)
            await OutOfService.AddAsync(scope, api, node);
        await DeletePodsAsync(scope, api, name);

        var attachments = await api.ItemsAsync(ApiPath.List<V1VolumeAttachment>(), scope.CancellationToken);
        return attachments.Any(attachment => $"{attachment["spec"]?["nodeName"]}" == name)
            ? Progress.NotYet(new Cause.CloudRefuses(), $"The volumes of '{name}' are being detached")
            : Progress.Done;
    }

    /// <summary>They no longer run. A PodDisruptionBudget could refuse an eviction, and some pods tolerate every taint.</summary>
    private static async Task DeletePodsAsync(ClusterScope scope, KubernetesApi api, string name)
    {
        var pods = DrainPlan.Leaving(await api.PodsOnAsync(name, scope.CancellationToken));
        foreach (var loss in DrainPlan.Losses(pods))
            scope.Warn(loss);
        foreach (var pod in pods)
        {
            await scope.ChangeAsync(
                [Change.Of(Verbs.Delete, Subjects.Pod, $"{pod.Namespace()}/{pod.Name()}", name)],
                () => api.ForceDeleteAsync(pod, scope.CancellationToken), isMade => isMade);
        }
    }
}
