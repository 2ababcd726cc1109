using k8s.Models;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Health;

/// <summary>
/// Follows the units and static pods that a step starts, over the connection that the step holds.
/// A part is unknown while it starts, and false once it has crashed. Each cause is a clause.
/// </summary>
internal sealed class StartingParts(ClusterScope scope, INode node)
{
    private const string Lines = "300";

    /// <summary>A pod counts by its name, even if the node has another manifest than the expected one.</summary>
    public bool IsOfAnyManifest { get; init; }

    public static Condition Starting(string part, string cause) => new Condition($"start/{part}", part).Unknown(cause);

    /// <summary>Those that are not active.</summary>
    public async Task<List<Condition>> OfUnitsAsync(IEnumerable<string> units)
    {
        var result = await node.AskAsync(new(["systemctl", "is-active", .. units]), scope.CancellationToken);
        var inactive = units.Zip(result.Output.Split('\n')).Where(unit => unit.Second != "active");
        return [.. inactive.Select(unit => OfUnit(unit.First, unit.Second))];
    }

    /// <summary>
    /// One end may be a lost election. A second one is a crash loop, in which an API server runs for a while each time.
    /// </summary>
    public async Task<Condition> OfPodAsync(StaticPod pod, bool mayBeStarting = true)
    {
        var container = await NewestContainerAsync(pod);
        var restarts = container?["metadata"]?["attempt"]?.GetValue<int>() ?? 0;
        var state = $"{container?["state"]}";
        var crashing = Crashed(pod.Name, $"{pod.Name} keeps crashing");
        if (state == "CONTAINER_EXITED" && restarts > 0)
            return crashing;

        var starting = Starting(pod.Name, $"{pod.Name} is not ready");
        if (!mayBeStarting && pod.Name == StaticPods.ApiServer && !await IsApiServerReadyAsync())
            return restarts > 1 ? crashing : starting;
        return state == "CONTAINER_RUNNING" ? starting.Holds() : starting;
    }

    public async Task<bool> IsApiServerReadyAsync()
    {
        var api = await scope.ApiServerAsync(node.Name);
        return await api.IsReadyAsync(scope.CancellationToken);
    }

    /// <summary>Null if the node and its static pods are ready.</summary>
    public async Task<Condition?> InApiAsync(NodeConfiguration desired, IReadOnlyList<string> earlierPressures)
    {
        var api = await scope.AnyApiServerAsync();
        var found = await api.NodeAsync(node.Name, scope.CancellationToken);
        if (found?.IsReady() != true)
            return Starting(NodeUnits.Kubelet, $"the node is not Ready ({found?.WhyNotReady() ?? "it has not registered"})");
        if (found.Pressures().Except(earlierPressures).FirstOrDefault() is { } pressure)
            return Crashed(NodeUnits.Kubelet, $"the kubelet reports {pressure}");

        return await OfMirrorsAsync(desired);
    }

    /// <summary>The status of a mirror pod proves that the pod passes its probe, and that the kubelet reaches the API.</summary>
    public async Task<Condition?> OfMirrorsAsync(NodeConfiguration desired)
    {
        var api = await scope.AnyApiServerAsync();
        var mirrors = await api.PodsOnAsync(node.Name, scope.CancellationToken);
        var unready = desired.StaticPods.FirstOrDefault(pod => !mirrors.Any(mirror => IsReadyMirror(mirror, pod)));
        return unready is null ? null : Starting(unready.Name, $"{unready.Name} is not ready");
    }

    /// <summary>The last errors in the log of the part. If a pod has no container, the kubelet knows why.</summary>
    public async Task<string> ErrorsAsync(Condition problem, IEnumerable<StaticPod> pods)
    {
        var pod = pods.FirstOrDefault(pod => pod.Name == problem.Part);
        if (pod is not null && await NewestContainerAsync(pod) is { } container)
        {
            var readLog = new NodeCommand("crictl", "logs", "--tail", Lines, $"{container["id"]}");
            var log = await node.RunAsync(readLog, scope.CancellationToken);
            var hasEnded = $"{container["state"]}" != "CONTAINER_RUNNING";
            return ErrorLines.Describe(pod.Name, node.Name, $"{log.Output}\n{log.Error}", hasEnded);
        }

        var unit = pod is null ? problem.Part : NodeUnits.Kubelet;
        var readJournal = new NodeCommand("journalctl", "-u", unit, "-n", Lines, "-o", "cat");
        var journal = await node.RunAsync(readJournal, scope.CancellationToken);
        return ErrorLines.Describe(unit, node.Name, journal.Output, problem.IsFalse && unit != NodeUnits.Kubelet);
    }

    /// <summary>Between two starts, the kubelet is 'activating'.</summary>
    private static Condition OfUnit(string unit, string state) =>
        state == "failed" || (unit == NodeUnits.Kubelet && state == "activating")
            ? Crashed(unit, $"{unit} has failed")
            : Starting(unit, $"{unit} is starting");

    private static Condition Crashed(string part, string cause) => Starting(part, cause).Fails("A part has crashed", cause);

    private static bool IsReadyMirror(V1Pod mirror, StaticPod pod) =>
        mirror.GetAnnotation("kubernetes.io/config.hash") == pod.Uid
        && mirror.Status?.Conditions?.Any(condition => condition is { Type: "Ready", Status: "True" }) == true;

    /// <summary>crictl lists the newest container first.</summary>
    private async Task<JsonNode?> NewestContainerAsync(StaticPod pod)
    {
        var label = IsOfAnyManifest ? "namespace=kube-system" : $"uid={pod.Uid}";
        var list = new NodeCommand("crictl", "ps", "-a", "--label", $"io.kubernetes.pod.{label}", "-o", "json");
        var listing = await node.RunAsync(list, scope.CancellationToken);
        if (!listing.Succeeded)
            return null;

        var containers = JsonNode.Parse(listing.Output)?["containers"]?.AsArray() ?? [];
        return containers.FirstOrDefault(one => !IsOfAnyManifest || $"{one?["metadata"]?["name"]}" == pod.Name);
    }
}
