using System.Text.RegularExpressions;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Records;
using Masterplan.Activities.Steps;

namespace Masterplan.Activities.Nodes;

/// <summary>A new process must never find the old one on its port, so a new manifest is written only when the old pod is gone.</summary>
internal static class StaticPodChange
{
    /// <summary>Null once all pods run.</summary>
    public static async Task<Progress?> WaitAsync(ClusterScope scope, INode node, IReadOnlyList<StaticPod> pods)
    {
        if (scope.Preview is not null)
            return null;
        var running = (await SandboxesAsync(scope, node)).Where(sandbox => sandbox.IsReady).Select(sandbox => sandbox.Uid).ToHashSet();
        return pods.FirstOrDefault(pod => !running.Contains(pod.Uid)) is { } starting
            ? Progress.NotYet($"Static pod '{starting.Name}' on '{node.Name}' is starting")
            : null;
    }

    /// <summary>Null once the node has the new manifest of every pod. Steps reach it through the node driver.</summary>
    public static async Task<Progress?> ReplaceAsync(
        ClusterScope scope, INode node, IReadOnlyList<StaticPod> pods, Func<Task> beforeEtcdStops)
    {
        var facts = await node.InspectAsync([.. pods.Select(pod => pod.Manifest.Path)], scope.CancellationToken);
        var due = pods.Where(pod => facts.GetValueOrDefault(pod.Manifest.Path) != pod.Manifest.Fact).ToList();
        if (due.Count == 0)
            return null;
        var old = due.Where(pod => facts.ContainsKey(pod.Manifest.Path)).ToList();
        if (old.Count > 0 && scope.Preview is null
            && ServiceGap.Open(scope.Context, $"Static pods on '{node.Name}' are being replaced") is { } opening)
            return opening;
        foreach (var pod in old)
            await node.PullAsync(pod.Image, scope.CancellationToken);
        if (old.Exists(pod => pod.Name == StaticPods.Etcd))
            await beforeEtcdStops();
        await ManifestTimer.StartAsync(scope, node, due, old);
        await scope.RemoveAsync(node, [.. old.Select(pod => pod.Manifest.Path)]);
        var obstacles = scope.Preview is null ? await ObstaclesAsync(scope, node, due) : [];
        var free = due.Except(obstacles.Select(obstacle => obstacle.Pod)).ToList();
        await StartAsync(scope, node, free);
        if (obstacles.Count == 0 && scope.Preview is null)
        {
            await ManifestTimer.StopAsync(scope, node);
            ServiceGap.Close(scope.Context);
        }

        return Wait(node, obstacles);
    }

    /// <summary>The kubelet starts a pod, or replaces it, when it finds its manifest.</summary>
    public static async Task StartAsync(ClusterScope scope, INode node, IReadOnlyList<StaticPod> pods)
    {
        var changes = pods.SelectMany(pod => new Change[]
        {
            Change.Of(Verbs.Write, Subjects.File, pod.Manifest.Path, node.Name),
            Change.Of(Verbs.Restart, Subjects.StaticPod, pod.Name, node.Name),
        });
        if (pods.Count > 0)
            await scope.ChangeAsync([.. changes], () => node.UploadAsync([.. pods.Select(pod => pod.Manifest)], scope.CancellationToken));
        if (pods.Any(pod => pod.Reloads))
            await node.DeleteAsync([HaproxyFiles.ReloadDue.Path], scope.CancellationToken);
        scope.Preview?.Part<AssumedFiles>().Write(node.Name, pods.Select(pod => pod.Manifest));
    }

    /// <summary>Null once nothing is left of the pods, which get no time to finish. They stay stopped after a reboot.</summary>
    public static async Task<Progress?> EndAsync(ClusterScope scope, INode node, params string[] names)
    {
        var pods = (await scope.ConfigurationAsync(node.Name)).StaticPods.Where(pod => names.Contains(pod.Name)).ToList();
        await ManifestTimer.StopAsync(scope, node);
        await scope.RemoveAsync(node,
            [.. (await node.InspectAsync([.. pods.Select(pod => pod.Manifest.Path)], scope.CancellationToken)).Keys]);
        // Without containerd, there are no containers.
        if (scope.Preview is not null || (await node.InactiveAsync([NodeUnits.Containerd], scope.CancellationToken)).Count > 0)
            return null;
        var running = (await SandboxesAsync(scope, node)).Where(sandbox =>
            sandbox.IsReady && pods.Any(pod => sandbox.Name == $"{pod.Name}-{node.Name}")).Select(sandbox => sandbox.Id).ToList();
        if (running.Count > 0)
            await node.MustRunAsync(scope.CancellationToken, ["crictl", "stopp", .. running]);
        return Wait(node, await ObstaclesAsync(scope, node, pods));
    }

    private static Progress? Wait(INode node, IReadOnlyList<Obstacle> obstacles)
    {
        if (obstacles.FirstOrDefault(obstacle => obstacle.Port is null) is { } stopping)
            return Progress.NotYet($"The old static pod '{stopping.Pod.Name}' on '{node.Name}' is stopping");
        return obstacles is [{ Port: { } port, Pod: var pod }, ..]
            ? throw new NodeException(
                $"Port {port.Port} of node '{node.Name}', which static pod '{pod.Name}' needs, is still held "
                    + $"by {port.Process}. It is tried again until the port is free; to free it by hand, end that process.",
                isTransient: true)
            : null;
    }

    private static async Task<IReadOnlyList<Obstacle>> ObstaclesAsync(ClusterScope scope, INode node, IReadOnlyList<StaticPod> pods)
    {
        var sandboxes = (await SandboxesAsync(scope, node))
            .Where(sandbox => pods.Any(pod => sandbox.Name == $"{pod.Name}-{node.Name}")).ToList();
        // The kubelet delays a new pod by 10 s or more if it has not yet removed the old one's control group.
        var ended = sandboxes.Where(sandbox => !sandbox.IsReady).ToList();
        var removed = ended.Count == 0 ? []
            : await node.InactiveAsync([.. ended.Select(sandbox => sandbox.Slice)], scope.CancellationToken);
        var inUse = sandboxes.Where(sandbox => sandbox.IsReady).Select(sandbox => sandbox.Slice);
        await AbandonedPods.ClearAsync(scope, node, [.. ended.Select(sandbox => sandbox.Slice).Except(removed).Except(inUse)]);
        var left = sandboxes.Where(sandbox => !removed.Contains(sandbox.Slice)).Select(sandbox => sandbox.Name).ToHashSet();
        var listening = await node.MustRunAsync(scope.CancellationToken, "ss", "-Hltnp");
        return
        [
            .. from pod in pods
               let isLeft = left.Contains($"{pod.Name}-{node.Name}")
               let port = isLeft ? null : ListeningPort.Find(listening, pod.Ports)
               where isLeft || port is not null
               select new Obstacle(pod, port),
        ];
    }

    private static async Task<IEnumerable<Sandbox>> SandboxesAsync(ClusterScope scope, INode node)
    {
        var output = await node.MustRunAsync(scope.CancellationToken, "crictl", "pods", "--label", StaticPod.Label, "-o", "json");
        return (JsonNode.Parse(output)?["items"]?.AsArray() ?? []).Select(item => new Sandbox(
            $"{item!["id"]}", $"{item["metadata"]!["name"]}", $"{item["metadata"]!["uid"]}", $"{item["state"]}" == "SANDBOX_READY"));
    }

    /// <summary>Without a port, the old pod is still stopping.</summary>
    private sealed record Obstacle(StaticPod Pod, ListeningPort? Port);

    private sealed record Sandbox(string Id, string Name, string Uid, bool IsReady)
    {
        /// <summary>Static pods request processor time but have no limits.</summary>
        public string Slice => $"kubepods-burstable-pod{Uid.Replace('-', '_')}.slice";
    }
}

public sealed record ListeningPort(int Port, string Holder)
{
    private static readonly Regex FirstUser = new("""^users:\(\("(?<name>.*?)",pid=(?<pid>\d+)""");

    /// <summary>The holder for people, as in "socat (pid 4711)".</summary>
    internal string Process => FirstUser.Match(Holder) is { Success: true, Groups: var user }
        ? $"{ErrorLines.Clean(user["name"].Value)} (pid {user["pid"].Value})"
        : Holder;

    /// <summary>Reads the output of `ss -Hltnp`.</summary>
    public static ListeningPort? Find(string ssOutput, IReadOnlyList<int> ports) => FindAll(ssOutput, ports).FirstOrDefault();

    internal static IEnumerable<ListeningPort> FindAll(string ssOutput, IReadOnlyList<int> ports)
    {
        foreach (var line in ssOutput.Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            // The name of a process may contain spaces.
            var columns = line.Split(' ', 6, StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
            if (columns.Length >= 4 && int.TryParse(columns[3][(columns[3].LastIndexOf(':') + 1)..], out var port) && ports.Contains(port))
                yield return new(port, columns.Length > 5 ? columns[5] : "a process that ss does not name");
        }
    }
}
