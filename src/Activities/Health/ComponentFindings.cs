using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.AddOns;
using Masterplan.Activities.Notifications;

namespace Masterplan.Activities.Health;

/// <summary>Parts of Kubernetes that are down, although an API server answers.</summary>
internal static class ComponentFindings
{
    public static async Task<IEnumerable<Finding>> ReadAsync(ClusterScope scope, KubernetesApi api)
    {
        var findings = new List<Finding>();
        var selector = Uri.EscapeDataString($"component in ({StaticPods.ControllerManager},{StaticPods.Scheduler})");
        var path = $"/api/v1/namespaces/kube-system/pods?labelSelector={selector}";
        foreach (var pod in await api.ItemsAsync(path, scope.CancellationToken))
        {
            if (HealthProblem.OfStaticPod(pod) is { } problem)
                findings.Add(OfStaticPod(scope.Cluster, problem, pod));
        }

        // Add-ons need a worker.
        if (scope.Plan.Workers.Count == 0)
            return findings;

        await foreach (var deployment in api.PagesAsync("/apis/apps/v1/deployments", scope.CancellationToken))
        {
            var isOfAddOn = AddOnInstaller.IsOurs(deployment);
            if (isOfAddOn && WorkloadPods.Of("Deployment", deployment).Problem is { Available: 0 } problem)
                findings.Add(await OfAddOnAsync(scope, api, problem, deployment));
        }

        return findings;
    }

    private static Finding OfStaticPod(string cluster, HealthProblem problem, JsonObject pod)
    {
        var node = pod["spec"]?["nodeName"];
        var component = pod["metadata"]!["labels"]?["component"];
        var text = $"{problem.Text} `masterplan logs {cluster} {node} {component}` shows why. "
            + $"`masterplan bootstrap {cluster}` restores its files.";
        return new(problem.Key, "A part of the control plane is down", text, [Restore(cluster)]);
    }

    private static async Task<Finding> OfAddOnAsync(
        ClusterScope scope, KubernetesApi api, HealthProblem problem, JsonObject deployment)
    {
        var why = await WaitForAddOns.WhyAsync(scope, api, deployment);
        var text = $"{problem.Text.TrimEnd('.')}{why}. `kubectl describe pod` shows more. "
            + $"`masterplan bootstrap {scope.Cluster}` restores the fields that Masterplan sets.";
        return new($"add-on/{deployment["metadata"]!["name"]}", "An add-on is down", text, [Restore(scope.Cluster)]);
    }

    private static Remedy Restore(string cluster) => Remedy.Run(Remedy.FilesDiffer, $"bootstrap {cluster}");
}
