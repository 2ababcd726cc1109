using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Nodes;

/// <summary>
/// Starts, replaces and ends static pods. A new process must never find the old one on its port,
/// so a new manifest is written only when the old pod is gone and its ports are free.
/// </summary>
internal static class StaticPodChange
{
    /// <summary>Done once the node has the new manifest of every pod. Steps reach this through the node driver.</summary>
    public static async Task<Progress> ReplaceAsync(
        ClusterScope scope, INode node, IReadOnlyList<StaticPod> pods, Func<Task> beforeEtcdStops)
    {
        var found = await node.InspectAsync(ManifestsOf(pods), scope.CancellationToken);
        var due = pods.Where(pod => found.GetValueOrDefault(pod.Manifest.Path) != pod.Manifest.Fact).ToList();
        if (due.Count == 0)
            return Progress.Done;

        var old = due.FindAll(pod => found.ContainsKey(pod.Manifest.Path));
        foreach (var pod in old)
            await node.PullAsync(pod.Image, scope.CancellationToken);

        var hold = await scope.WaitAsync(() => HoldCancelAsync(scope, node, old));
        if (!hold.IsDone)
            return hold;

        if (old.Exists(pod => pod.Name == StaticPods.Etcd))
            await beforeEtcdStops();

        await ManifestTimer.StartAsync(scope, node, due, old);
        await StopAsync(scope, node, old);
        return await StartWhenFreeAsync(scope, node, due);
    }

    /// <summary>The kubelet starts a pod, or replaces it, when it finds its manifest.</summary>
    public static async Task StartAsync(ClusterScope scope, INode node, IReadOnlyList<StaticPod> pods)
    {
        var changes = new List<Change>();
        foreach (var pod in pods)
        {
            changes.Add(Change.Of(Verbs.Write, Subjects.File, pod.Manifest.Path, node.Name));
            changes.Add(Change.Of(Verbs.Restart, Subjects.StaticPod, pod.Name, node.Name));
        }

        var manifests = pods.Select(pod => pod.Manifest).ToList();
        if (pods.Count > 0)
            await scope.ChangeAsync(changes, () => node.UploadAsync(manifests, scope.CancellationToken));
        if (pods.Any(pod => pod.Reloads))
            await node.DeleteAsync([HaproxyFiles.ReloadDue.Path], scope.CancellationToken);

        scope.Assumed<AssumedFiles>()?.Write(node.Name, manifests);
    }

    /// <summary>Done once all pods run.</summary>
    public static Task<Progress> WaitAsync(ClusterScope scope, INode node, IReadOnlyList<StaticPod> pods) =>
        scope.WaitAsync(() => LookAtSandboxesAsync(scope, node, pods));

    private static async Task<Progress> LookAtSandboxesAsync(ClusterScope scope, INode node, IReadOnlyList<StaticPod> pods)
    {
        var sandboxes = await Sandbox.ListAsync(node, scope.CancellationToken);
        foreach (var pod in pods)
        {
            if (!sandboxes.Exists(sandbox => sandbox.IsReady && sandbox.Uid == pod.Uid))
                return Progress.NotReady(node.Name, $"Static pod '{pod.Name}' on '{node.Name}' is starting");
        }

        return Progress.Done;
    }

    /// <summary>Done once nothing is left of the pods, which get no time to finish. They stay stopped after a reboot.</summary>
    public static async Task<Progress> EndAsync(ClusterScope scope, INode node, params string[] names)
    {
        var configuration = await scope.ConfigurationAsync(node.Name);
        var pods = configuration.StaticPods.Where(pod => names.Contains(pod.Name)).ToList();
        await ManifestTimer.StopAsync(scope, node);
        var found = await node.InspectAsync(ManifestsOf(pods), scope.CancellationToken);
        await scope.RemoveAsync(node, [.. found.Keys]);
        return await scope.WaitAsync(() => StopSandboxesAsync(scope, node, pods));
    }

    private static async Task<Progress> StopSandboxesAsync(ClusterScope scope, INode node, List<StaticPod> pods)
    {
        // Without containerd, there are no containers.
        var inactive = await node.InactiveAsync([NodeUnits.Containerd], scope.CancellationToken);
        if (inactive.Count > 0)
            return Progress.Done;

        var sandboxes = await SandboxesOfAsync(scope, node, pods);
        var running = sandboxes.Where(sandbox => sandbox.IsReady).Select(sandbox => sandbox.Id).ToList();
        if (running.Count > 0)
            await node.MustRunAsync(scope.CancellationToken, ["crictl", "stopp", .. running]);

        return WaitOrRetry(node, await FindObstaclesAsync(scope, node, pods));
    }

    /// <summary>Whether a process holds a port of a pod that does not run.</summary>
    public static async Task<bool> IsBlockedAsync(ClusterScope scope, INode node, StaticPod pod)
    {
        var sandboxes = await SandboxesOfAsync(scope, node, [pod]);
        if (sandboxes.Exists(sandbox => sandbox.IsReady))
            return false;

        var listening = await node.MustRunAsync(scope.CancellationToken, "ss", "-Hltnp");
        return ListeningPort.Find(listening, pod.Ports) is not null;
    }

    /// <summary>The hold lasts only minutes, so it begins after the interlock has agreed.</summary>
    private static async Task<Progress> HoldCancelAsync(ClusterScope scope, INode node, List<StaticPod> old)
    {
        var gap = new ServiceGap(scope.Context);
        if (old.Count == 0 || gap.IsHeld)
            return Progress.Done;

        var removals = old.Select(pod => Change.Of(Verbs.Remove, Subjects.File, pod.Manifest.Path, node.Name));
        await scope.Interlock.PassAsync(scope, removals);
        return gap.Open($"Static pods on '{node.Name}' are being replaced");
    }

    private static async Task StopAsync(ClusterScope scope, INode node, List<StaticPod> old)
    {
        await scope.RemoveAsync(node, ManifestsOf(old));
        if (old.Count == 0)
            return;

        new ServiceGap(scope.Context).NoteStop();
        AbandonedPods.NoteRemoval(scope, node);
    }

    private static async Task<Progress> StartWhenFreeAsync(ClusterScope scope, INode node, List<StaticPod> pods)
    {
        var obstacles = await scope.ObserveAsync(() => FindObstaclesAsync(scope, node, pods)) ?? [];
        var blocked = obstacles.Select(obstacle => obstacle.Pod);
        await StartAsync(scope, node, [.. pods.Except(blocked)]);
        if (obstacles.Count > 0)
            return WaitOrRetry(node, obstacles);

        await ManifestTimer.StopAsync(scope, node);
        new ServiceGap(scope.Context).Close();
        return Progress.Done;
    }

    /// <summary>
    /// A busy port, as after a failed restart of etcd, is a transient fault.
    /// <see cref="DurableActivity"/> retries the step until its deadline.
    /// </summary>
    private static Progress WaitOrRetry(INode node, List<Obstacle> obstacles)
    {
        if (obstacles.Count == 0)
            return Progress.Done;

        var stopping = obstacles.Find(obstacle => obstacle.BusyPort is null);
        if (stopping is not null)
            return Progress.NotReady(node.Name, $"The old static pod '{stopping.Pod.Name}' on '{node.Name}' is stopping");

        var (pod, busy) = obstacles[0];
        throw new NodeException(
            $"Port {busy!.Port} of node '{node.Name}', which static pod '{pod.Name}' needs, is still held by {busy.Process}. "
                + "The step is retried until its deadline. If the port stays busy, end that process.",
            isTransient: true)
        {
            Cause = pod.Name == StaticPods.Etcd ? new Cause.EtcdPortBusy(node.Name) : new Cause.NodeNotReady(node.Name),
        };
    }

    private static async Task<List<Obstacle>> FindObstaclesAsync(ClusterScope scope, INode node, List<StaticPod> pods)
    {
        var remains = await FindRemainsAsync(scope, node, pods);
        var listening = await node.MustRunAsync(scope.CancellationToken, "ss", "-Hltnp");

        var obstacles = new List<Obstacle>();
        foreach (var pod in pods)
        {
            var busyPort = ListeningPort.Find(listening, pod.Ports);
            if (remains.Exists(sandbox => sandbox.IsOf(pod, node)))
                obstacles.Add(new(pod, BusyPort: null));
            else if (busyPort is not null)
                obstacles.Add(new(pod, busyPort));
        }

        return obstacles;
    }

    /// <summary>The kubelet delays a new pod by 10 s or more if it has not yet removed the old one's control group.</summary>
    private static async Task<List<Sandbox>> FindRemainsAsync(ClusterScope scope, INode node, List<StaticPod> pods)
    {
        var sandboxes = await SandboxesOfAsync(scope, node, pods);
        var running = sandboxes.FindAll(sandbox => sandbox.IsReady);
        var inUse = running.ConvertAll(sandbox => sandbox.Slice);
        var ended = sandboxes.Where(sandbox => !sandbox.IsReady).Select(sandbox => sandbox.Slice).ToList();

        IReadOnlyList<string> removed = [];
        if (ended.Count > 0)
            removed = await node.InactiveAsync(ended, scope.CancellationToken);

        await AbandonedPods.StopAsync(scope, node, running.ConvertAll(sandbox => sandbox.Id), inUse);
        await AbandonedPods.ClearAsync(scope, node, [.. ended.Except(removed).Except(inUse)]);
        return sandboxes.FindAll(sandbox => !removed.Contains(sandbox.Slice));
    }

    private static async Task<List<Sandbox>> SandboxesOfAsync(ClusterScope scope, INode node, List<StaticPod> pods)
    {
        var all = await Sandbox.ListAsync(node, scope.CancellationToken);
        return all.FindAll(sandbox => pods.Exists(pod => sandbox.IsOf(pod, node)));
    }

    private static List<string> ManifestsOf(IEnumerable<StaticPod> pods) => [.. pods.Select(pod => pod.Manifest.Path)];

    /// <summary>Without a busy port, the old pod is still stopping.</summary>
    private sealed record Obstacle(StaticPod Pod, ListeningPort? BusyPort);

    /// <summary>A static pod as containerd sees it.</summary>
    private sealed record Sandbox(string Id, string Name, string Uid, bool IsReady)
    {
        /// <summary>Static pods request processor time but have no limits.</summary>
        public string Slice => $"kubepods-burstable-pod{Uid.Replace('-', '_')}.slice";

        public static async Task<List<Sandbox>> ListAsync(INode node, CancellationToken cancellationToken)
        {
            var output = await node.MustRunAsync(cancellationToken, "crictl", "pods", "--label", StaticPod.Label, "-o", "json");
            var items = JsonNode.Parse(output)?["items"]?.AsArray() ?? [];
            return [.. items.Select(item => Parse(item!))];
        }

        public bool IsOf(StaticPod pod, INode node) => Name == $"{pod.Name}-{node.Name}";

        private static Sandbox Parse(JsonNode item)
        {
            var metadata = item["metadata"]!;
            return new($"{item["id"]}", $"{metadata["name"]}", $"{metadata["uid"]}", IsReady: $"{item["state"]}" == "SANDBOX_READY");
        }
    }
}
