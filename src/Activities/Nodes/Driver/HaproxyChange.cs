using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Nodes.Driver;

/// <summary>Changes a worker's haproxy, and keeps its ports open meanwhile.</summary>
internal sealed class HaproxyChange(ClusterScope scope, INode node, NodeConfiguration desired)
{
    private static readonly TimeSpan UntilStopped = TimeSpan.FromSeconds(20);

    /// <summary>haproxy answers when its new process serves, or has failed to start.</summary>
    private static readonly NodeCommand Reload =
        new(["socat", "-t", "30", "-", $"UNIX-CONNECT:{HaproxyFiles.Socket}"], "reload\n");

    /// <summary>The socket is closed for a moment during a reload.</summary>
    private static readonly NodeCommand ShowProcesses = new(
        ["socat", "-t", "30", "-", $"UNIX-CONNECT:{HaproxyFiles.Socket},retry=100,interval=0.1"],
        "show proc\n");

    /// <summary>Gives new files to an haproxy that can reload. Returns the changes that are left.</summary>
    public async Task<NodeChanges> ReloadAsync(NodeChanges changes)
    {
        var pod = desired.Haproxy;
        if (pod is null || !pod.Reloads || !changes.Found.ContainsKey(pod.Manifest.Path))
            return changes;

        var mark = HaproxyFiles.ReloadDue;
        var files = changes.Files.Where(HaproxyFiles.Includes).ToList();
        if (files.Count == 0 && !changes.Found.ContainsKey(mark.Path))
            return changes;

        await node.UploadAsync([mark], scope.CancellationToken);
        await scope.UploadAsync(node, files);
        if (!changes.StaticPods.Contains(pod))
        {
            var change = Change.Of(Verbs.Reload, Subjects.StaticPod, pod.Name, node.Name);
            await scope.ChangeAsync([change], RequestReloadAsync);
        }

        return changes with
        {
            Files = [.. changes.Files.Except(files)],
            Found = changes.Found.Where(file => file.Key != mark.Path).ToDictionary(),
        };
    }

    /// <summary>
    /// Done once haproxy has its new manifest. haproxy binds with SO_REUSEPORT, so a second haproxy, the relay,
    /// can accept connections from before the old one stops until the new one listens.
    /// </summary>
    public async Task<Progress> RestartAsync(NodeChanges changes)
    {
        var pod = desired.Haproxy;
        if (pod?.Relay is null)
            return Progress.Done;

        var relay = pod.Relay;
        var isDue = changes.StaticPods.Contains(pod);
        if (changes.Found.TryGetValue(relay.Manifest.Path, out var found))
        {
            if (found == relay.Manifest.Fact)
                return await HandOverAsync(pod, relay, isDue);

            await scope.RemoveAsync(node, [relay.Manifest.Path]);
            var stopping = $"An earlier {relay.Name} on '{node.Name}' is stopping";
            var stop = scope.Wait(() => Progress.NotReady(node.Name, stopping, UntilStopped));
            if (!stop.IsDone)
                return stop;
        }

        if (!isDue)
            return Progress.Done;

        var isServing = changes.Found.ContainsKey(pod.Manifest.Path) && await CountListenersAsync() > 0;
        if (isServing)
            return await StartRelayAsync(pod, relay);

        await StaticPodChange.StartAsync(scope, node, [pod]);
        return Progress.Done;
    }

    private async Task<Progress> StartRelayAsync(StaticPod pod, StaticPod relay)
    {
        var hold = HoldCancel();
        if (!hold.IsDone)
            return hold;

        await scope.UploadAsync(node, [relay.Manifest]);
        return await HandOverAsync(pod, relay, isDue: true);
    }

    private async Task<Progress> HandOverAsync(StaticPod pod, StaticPod relay, bool isDue)
    {
        if (isDue)
        {
            var replacement = await ReplaceBehindRelayAsync(pod, relay);
            if (!replacement.IsDone)
                return replacement;
        }

        var start = await WaitUntilBothListenAsync(pod);
        if (!start.IsDone)
            return start;

        await scope.RemoveAsync(node, [relay.Manifest.Path]);
        return Progress.Done;
    }

    private async Task<Progress> ReplaceBehindRelayAsync(StaticPod pod, StaticPod relay)
    {
        var start = await WaitUntilBothListenAsync(relay);
        if (!start.IsDone)
            return start;

        // A relay that was slow to start has used up the first hold.
        var hold = HoldCancel();
        if (!hold.IsDone)
            return hold;

        await StaticPodChange.StartAsync(scope, node, [pod]);
        new ServiceGap(scope.Context).NoteStop();
        return Progress.Done;
    }

    private Progress HoldCancel() => scope.Wait(() => new ServiceGap(scope.Context).Open($"haproxy on '{node.Name}' is being replaced"));

    /// <summary>The kubelet starts a pod only after its predecessor with the same name has ended.</summary>
    private async Task<Progress> WaitUntilBothListenAsync(StaticPod newer)
    {
        var start = await StaticPodChange.WaitAsync(scope, node, [newer]);
        if (!start.IsDone)
            return start;

        return await scope.WaitAsync(async () => await CountListenersAsync() > 1
            ? Progress.Done
            : Progress.NotReady(node.Name, $"Static pod '{newer.Name}' on '{node.Name}' does not listen yet"));
    }

    /// <summary>An haproxy that does not run reads its files when it starts.</summary>
    private async Task RequestReloadAsync()
    {
        var answer = await node.AskAsync(Reload, scope.CancellationToken);
        if (!await HasReloadedAsync(answer) && await CountListenersAsync() > 0)
        {
            var reason = $"{answer.Output} {answer.Error}".ReplaceLineEndings(" ").Trim();
            throw new NodeException(
                $"haproxy on '{node.Name}' did not reload, and serves with its old files: {reason}",
                isTransient: true);
        }

        await node.DeleteAsync([HaproxyFiles.ReloadDue.Path], scope.CancellationToken);
    }

    /// <summary>Before 2.7, haproxy gives no answer, and counts the failures since its last success.</summary>
    private async Task<bool> HasReloadedAsync(CommandResult answer)
    {
        if (!answer.Succeeded || !string.IsNullOrWhiteSpace(answer.Output))
            return answer.Output.StartsWith("Success=1", StringComparison.Ordinal);

        var processes = await node.AskAsync(ShowProcesses, scope.CancellationToken);

        // The master process executes itself a second time, which may close this connection too.
        if (string.IsNullOrWhiteSpace(processes.Output))
            processes = await node.AskAsync(ShowProcesses, scope.CancellationToken);
        return processes.Output.Contains("[failed: 0]", StringComparison.Ordinal);
    }

    private async Task<int> CountListenersAsync()
    {
        if (scope.IsAssumed(node.Name))
            return 0;

        var sockets = await node.MustRunAsync(scope.CancellationToken, "ss", "-Hltnp");
        return sockets.Split('\n').Count(line => ListeningPort.Find(line, [HaproxyPod.HttpPort]) is not null);
    }
}
