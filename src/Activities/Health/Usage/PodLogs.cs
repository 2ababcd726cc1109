using System.Net;
using k8s.Models;
using Masterplan.Activities.Health.Traffic;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Nodes.Files;

namespace Masterplan.Activities.Health.Usage;

/// <summary>A log is read from each node, and through each master. kubectl exec takes that way too.</summary>
internal static class PodLogs
{
    /// <summary>The kubelet sends these errors in the place of the log, with status 200.</summary>
    private static readonly string[] Errors =
        ["failed to try resolving symlinks", "failed to open log file", "unable to retrieve container logs"];

    /// <summary>For each master. More deadlines would only delay the result.</summary>
    private const int MostFailures = 2;

    public static async Task<TrafficPath[]> TestAsync(UsageProbe probe)
    {
        // Masters come first among the nodes, and a master's own kubelet would prove less.
        var shares = probe.ReadyNodes.Index()
            .GroupBy(node => (node.Index + 1) % probe.Masters.Count, node => node.Item);
        var paths = await Task.WhenAll(shares.Select(nodes => ThroughAsync(probe, nodes.Key, nodes)));
        return [.. paths.SelectMany(some => some)];
    }

    /// <summary>A second master shows whether the node or the first master is at fault.</summary>
    private static async Task<List<TrafficPath>> ThroughAsync(
        UsageProbe probe, int number, IEnumerable<string> nodes)
    {
        var master = probe.Masters[number];
        var other = probe.Masters[(number + 1) % probe.Masters.Count];
        var paths = new List<TrafficPath>();
        var controls = new List<Task<TrafficPath>>();
        foreach (var node in nodes)
        {
            var path = controls.Count < MostFailures
                ? await ReadAsync(probe, master, node)
                : PathOf(master, node).Skipped("Other logs have failed already.");
            if (path.Result == TrafficPath.Fails)
                controls.Add(BlameAsync(path));
            else
                paths.Add(path);
        }

        return [.. paths, .. await Task.WhenAll(controls)];

        async Task<TrafficPath> BlameAsync(TrafficPath failed)
        {
            var control = other == master ? failed : await ReadAsync(probe, other, failed.To);
            return control.Result == TrafficPath.Works ? failed with { To = master } : failed;
        }
    }

    private static TrafficPath PathOf(string master, string node) =>
        new(master, node, UsageKinds.Log, TrafficPath.Works);

    private static Task<TrafficPath> ReadAsync(UsageProbe probe, string master, string node)
    {
        var path = PathOf(master, node);
        var pod = ApiPath.Of<V1Pod>("kube-system", $"{StaticPods.KubeProxy}-{node}");
        var symptom = $"The log of a pod on '{node}' cannot be read through '{master}'";
        return probe.TryAsync(
            async token =>
            {
                var url = pod.Below("log").With("tailLines", 1).With("limitBytes", 400);
                var text = await probe.ApiOf(master).ReadTextAsync(url, ("Accept", "*/*"), token);
                var isError = Errors.Any(error => text.StartsWith(error, StringComparison.Ordinal));
                return isError ? path.Failed($"{symptom}: {text.Trim()}.") : path;
            },
            error => HasNoLog(error.Status)
                ? path.Skipped($"A pod has no log: {error.Text}.")
                : path.Failed($"{symptom}: {error.Text}."));
    }

    /// <summary>The pod is starting or missing, or the kubelet's settings switch logs off.</summary>
    private static bool HasNoLog(HttpStatusCode? status) =>
        status is HttpStatusCode.BadRequest or HttpStatusCode.NotFound or HttpStatusCode.MethodNotAllowed;
}
