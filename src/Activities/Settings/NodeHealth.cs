using k8s.Models;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Records;

namespace Masterplan.Activities.Settings;

/// <summary>Why a node is not healthy yet. The source is the unit or static pod whose log may explain it.</summary>
internal sealed record Symptom(string Text, string Source = "", bool HasCrashed = false);

/// <summary>Looks at the parts of a node that settings can break. Each look returns null for a healthy part.</summary>
internal sealed class NodeHealth(ClusterScope scope, INode node)
{
    private const string Lines = "300";

    public async Task<Symptom?> OfUnitsAsync(NodeConfiguration desired)
    {
        var units = desired.Units
            .Select(unit => unit.Name)
            .Intersect([SettingsFiles.Unit, NodeUnits.Kubelet])
            .ToList();
        var result = await node.AskAsync(new(["systemctl", "is-active", .. units]), scope.CancellationToken);
        var states = result.Output.Split('\n');

        foreach (var (unit, state) in units.Zip(states).Where(unit => unit.Second != "active"))
        {
            // Between two starts, the kubelet is 'activating'.
            var hasCrashed = state == "failed" || (unit == NodeUnits.Kubelet && state == "activating");
            var condition = hasCrashed ? "has failed" : "is starting";
            return new($"{unit} {condition}", unit, hasCrashed);
        }

        return null;
    }

    /// <summary>One end may be a lost election. A second one, of the same pod, is a crash loop.</summary>
    public async Task<Symptom?> OfContainerAsync(StaticPod pod)
    {
        if (await NewestContainerAsync(pod) is not { } container)
            return null;

        var hasExited = $"{container["state"]}" == "CONTAINER_EXITED";
        if (hasExited && Restarts(container) > 0)
            return CrashLoop(pod);

        return null;
    }

    /// <summary>A crashing API server runs for a while before each end.</summary>
    public async Task<Symptom?> OfRestartedApiServerAsync(StaticPod pod)
    {
        if (pod.Name != StaticPods.ApiServer)
            return null;

        var container = await NewestContainerAsync(pod);
        if (Restarts(container) <= 1)
            return null;

        var api = await scope.ApiServerAsync(node.Name);
        if (await api.IsReadyAsync(scope.CancellationToken))
            return null;

        return CrashLoop(pod);
    }

    /// <summary>The status of a mirror pod proves that the pod passes its probe, and that the kubelet reaches the API.</summary>
    public async Task<Symptom?> InApiAsync(NodeConfiguration desired, IReadOnlyList<string> earlierPressures)
    {
        var api = await scope.AnyApiServerAsync();
        var found = await api.NodeAsync(node.Name, scope.CancellationToken);
        if (found?.IsReady() != true)
        {
            var why = found?.WhyNotReady() ?? "it has not registered";
            return new($"the node is not Ready ({why})", NodeUnits.Kubelet);
        }

        if (Pressures(found).Except(earlierPressures).FirstOrDefault() is { } pressure)
            return new($"the kubelet reports {pressure}", NodeUnits.Kubelet, HasCrashed: true);

        return await OfMirrorsAsync(desired);
    }

    public async Task<Symptom?> OfMirrorsAsync(NodeConfiguration desired)
    {
        var api = await scope.AnyApiServerAsync();
        var mirrors = await api.PodsOnAsync(node.Name, scope.CancellationToken);
        var unready = desired.StaticPods.FirstOrDefault(pod => !mirrors.Any(mirror => IsReadyMirror(mirror, pod)));
        if (unready is null)
            return null;

        return new($"{unready.Name} is not ready", unready.Name);
    }

    /// <summary>Under pressure, a kubelet evicts pods.</summary>
    public static IReadOnlyList<string> Pressures(V1Node? found) =>
    [
        .. from condition in found?.Status?.Conditions ?? []
           where condition.Status == "True" && condition.Type.EndsWith("Pressure", StringComparison.Ordinal)
           select condition.Type,
    ];

    /// <summary>The last errors in the log of the symptom's source. If a pod has no container, the kubelet knows why.</summary>
    public async Task<string> ErrorsAsync(Symptom symptom, NodeConfiguration desired)
    {
        var pod = desired.StaticPods.FirstOrDefault(pod => pod.Name == symptom.Source);
        if (pod is not null && await NewestContainerAsync(pod) is { } container)
        {
            var readLog = new NodeCommand("crictl", "logs", "--tail", Lines, $"{container["id"]}");
            var log = await node.RunAsync(readLog, scope.CancellationToken);
            return ErrorLines.Describe(pod.Name, node.Name, $"{log.Output}\n{log.Error}", symptom.HasCrashed);
        }

        var unit = pod is null ? symptom.Source : NodeUnits.Kubelet;
        if (unit.Length == 0)
            return "";

        var readJournal = new NodeCommand("journalctl", "-u", unit, "-n", Lines, "-o", "cat");
        var journal = await node.RunAsync(readJournal, scope.CancellationToken);
        return ErrorLines.Describe(unit, node.Name, journal.Output, hasEnded: false);
    }

    private static Symptom CrashLoop(StaticPod pod) => new($"{pod.Name} keeps crashing", pod.Name, HasCrashed: true);

    private static int Restarts(JsonNode? container) => container?["metadata"]?["attempt"]?.GetValue<int>() ?? 0;

    private static bool IsReadyMirror(V1Pod mirror, StaticPod pod) =>
        mirror.GetAnnotation("kubernetes.io/config.hash") == pod.Uid
        && mirror.Status?.Conditions?.Any(condition => condition is { Type: "Ready", Status: "True" }) == true;

    /// <summary>crictl lists the newest container first.</summary>
    private async Task<JsonNode?> NewestContainerAsync(StaticPod pod)
    {
        var list = new NodeCommand("crictl", "ps", "-a", "--label", $"io.kubernetes.pod.uid={pod.Uid}", "-o", "json");
        var listing = await node.RunAsync(list, scope.CancellationToken);
        if (!listing.Succeeded)
            return null;

        return JsonNode.Parse(listing.Output)?["containers"]?.AsArray().FirstOrDefault();
    }
}
