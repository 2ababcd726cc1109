using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Records;
using Masterplan.Activities.Scopes;
using Masterplan.Activities.Steps;

namespace Masterplan.Activities.Driver;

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
        if (desired.Haproxy is not { Reloads: true } pod || !changes.Found.ContainsKey(pod.Manifest.Path))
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
    /// Null once haproxy has its new manifest. It binds with SO_REUSEPORT, so a second haproxy can accept
    /// connections from before the old one stops until the new one listens.
    /// </summary>
    public async Task<Progress?> RestartAsync(NodeChanges changes)
    {
        if (desired.Haproxy is not { Relay: { } relay } pod)
            return null;
        var isDue = changes.StaticPods.Contains(pod);
        if (changes.Found.TryGetValue(relay.Manifest.Path, out var found))
        {
            if (found == relay.Manifest.Fact)
                return await HandOverAsync(pod, relay, isDue);

            await scope.RemoveAsync(node, [relay.Manifest.Path]);
            if (scope.Preview is null)
                return Progress.NotYet($"An earlier {relay.Name} on '{node.Name}' is stopping", UntilStopped);
        }

        if (!isDue)
            return null;
        if (!changes.Found.ContainsKey(pod.Manifest.Path) || await CountListenersAsync() == 0)
        {
            await StaticPodChange.StartAsync(scope, node, [pod]);
            return null;
        }

        if (scope.Preview is null
            && ServiceGap.Open(scope.Context, $"haproxy on '{node.Name}' is being replaced") is { } opening)
            return opening;
        await scope.UploadAsync(node, [relay.Manifest]);
        return await HandOverAsync(pod, relay, isDue);
    }

    private async Task<Progress?> HandOverAsync(StaticPod pod, StaticPod relay, bool isDue)
    {
        if (isDue)
        {
            if (await WaitUntilBothListenAsync(relay) is { } relaying)
                return relaying;
            await StaticPodChange.StartAsync(scope, node, [pod]);
        }

        if (await WaitUntilBothListenAsync(pod) is { } starting)
            return starting;
        await scope.RemoveAsync(node, [relay.Manifest.Path]);
        return null;
    }

    /// <summary>The kubelet starts a pod only after its predecessor with the same name has ended.</summary>
    private async Task<Progress?> WaitUntilBothListenAsync(StaticPod newer)
    {
        if (await StaticPodChange.WaitAsync(scope, node, [newer]) is { } starting)
            return starting;
        if (scope.Preview is not null || await CountListenersAsync() > 1)
            return null;
        return Progress.NotYet($"Static pod '{newer.Name}' on '{node.Name}' does not listen yet");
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
