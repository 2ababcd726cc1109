using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.AddOns;
using Masterplan.Activities.Notifications;

namespace Masterplan.Activities.Health;

/// <summary>Parts of Kubernetes that are down, although an API server answers.</summary>
internal static class ComponentFindings
{
    public static async Task<IEnumerable<Finding>> OfAsync(ClusterReading reading)
    {
        var findings = new List<Finding>();
        await foreach (var pod in reading.UnreadyStaticPodsAsync(StaticPods.ControllerManager, StaticPods.Scheduler))
            findings.Add(OfStaticPod(reading.Scope.Cluster, pod));

        // Add-ons need a worker.
        if (reading.Scope.Plan.Workers.Count == 0)
            return findings;

        await foreach (var pods in reading.WorkloadsAsync("Deployment"))
        {
            if (pods.Problem is { Available: 0 } problem && AddOnInstaller.IsOurs(pods.Workload))
                findings.Add(await OfAddOnAsync(reading, problem, pods.Workload));
        }

        return findings;
    }

    private static Finding OfStaticPod(string cluster, UnreadyPod pod)
    {
        var text = $"{pod.Problem.Text} `masterplan logs {cluster} {pod.Node} {pod.Component}` shows why. "
            + $"`masterplan bootstrap {cluster}` restores its files.";
        return new(pod.Problem.Key, "A part of the control plane is down", text, [Restore(cluster)]);
    }

    private static async Task<Finding> OfAddOnAsync(ClusterReading reading, HealthProblem problem, JsonObject deployment)
    {
        var scope = reading.Scope;
        var why = await WaitForAddOns.WhyAsync(scope, await reading.ApiServerAsync(), deployment);
        var text = $"{problem.Text.TrimEnd('.')}{why}. `kubectl describe pod` shows more. "
            + $"`masterplan bootstrap {scope.Cluster}` restores the fields that Masterplan sets.";
        return new($"add-on/{deployment["metadata"]!["name"]}", "An add-on is down", text, [Restore(scope.Cluster)]);
    }

    private static Remedy Restore(string cluster) => Remedy.Run(Remedy.FilesDiffer, $"bootstrap {cluster}");
}
