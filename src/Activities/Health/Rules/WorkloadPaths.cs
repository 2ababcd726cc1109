using k8s.Models;
using Masterplan.Activities.Health.Traffic;
using Masterplan.Activities.Health.Usage;
using Masterplan.Activities.Kubernetes.AddOns;
using Masterplan.Activities.Kubernetes.Marks;
using Masterplan.Activities.Nodes.Files;

namespace Masterplan.Activities.Health.Rules;

/// <summary>A new Deployment gets its pods, and finds a worker. The snapshot shows both.</summary>
internal static class WorkloadPaths
{
    public static IEnumerable<TrafficPath> OfController(ClusterSnapshot snapshot) =>
        from workload in snapshot.Workloads.Value ?? []
        where workload.IsIgnored
        select UsageProbe.PathTo(StaticPods.ControllerManager, UsageKinds.Controller)
            .Failed($"{StaticPods.ControllerManager} does not react to the new {workload.Title}.");

    /// <summary>Workers that the spec taints are not meant for ordinary pods.</summary>
    public static IEnumerable<TrafficPath> OfRoom(ClusterSnapshot snapshot)
    {
        var workers = snapshot.Plan.Workers
            .Where(worker => AddOnValues.TakesPods(worker) && snapshot.IsReady(worker.Name))
            .Select(worker => (worker.Name, Node: snapshot.FindNode(worker.Name)!))
            .ToList();
        if (workers.Count == 0)
            return [];

        var path = UsageProbe.PathTo("", UsageKinds.Room);
        if (workers.Exists(worker => ObstacleOf(worker.Node) is null))
            return [path];
        if (workers.Exists(worker => worker.Node.GetAnnotation(Cordon.Annotation) is not null))
            return [path.Skipped("A run has cordoned the last worker that takes new pods.")];

        var obstacles = workers.Take(3).Select(worker => $"'{worker.Name}' {ObstacleOf(worker.Node)}");
        return [path.Failed($"No worker takes new pods: {string.Join(", ", obstacles)}.")];
    }

    private static string? ObstacleOf(V1Node node)
    {
        if (node.Spec?.Unschedulable == true)
            return "is cordoned";

        // These two taints follow the node's cordon and readiness with a delay.
        var taint = node.Spec?.Taints?.FirstOrDefault(one => one is
        {
            Effect: not "PreferNoSchedule",
            Key: not ("node.kubernetes.io/unschedulable" or "node.kubernetes.io/not-ready"),
        });
        return taint is null ? null : $"has the taint {taint.Key}:{taint.Effect}";
    }
}
