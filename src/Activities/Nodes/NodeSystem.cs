using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Nodes.Programs;

namespace Masterplan.Activities.Nodes;

internal static class NodeSystem
{
    /// <summary>Failures are transient, as units and downloads recover.</summary>
    public static Task<string> MustRunAsync(this INode node, CancellationToken cancellationToken, params string[] argv) =>
        node.MustRunAsync(new NodeCommand(argv), cancellationToken);

    public static async Task<string> MustRunAsync(this INode node, NodeCommand command, CancellationToken cancellationToken)
    {
        var result = await node.RunAsync(command, cancellationToken);
        return result.Succeeded
            ? result.Output
            : throw new NodeException($"On node '{node.Name}', '{command}' ended with exit "
                + $"code {result.ExitCode}: {(result.Error.Length > 0 ? result.Error : result.Output).Trim()}", isTransient: true);
    }

    /// <summary>For a command whose exit code is an answer. A program that does not start gives none, so that is a fault.</summary>
    public static async Task<CommandResult> AskAsync(this INode node, NodeCommand command, CancellationToken cancellationToken)
    {
        var result = await node.RunAsync(command, cancellationToken);
        return ProgramFault.HasNotStarted(result)
            ? throw ProgramFault.OfLaunch(command.Argv[0], result).ToException(node.Name)
            : result;
    }

    /// <summary>`crictl pull` always asks the registry, which may be down.</summary>
    public static async Task PullAsync(this INode node, string image, CancellationToken cancellationToken)
    {
        if (!(await node.RunAsync(new("crictl", "inspecti", "-q", image), cancellationToken)).Succeeded)
            await node.MustRunAsync(new NodeCommand("crictl", "pull", image) { Limit = NodeLimits.Download }, cancellationToken);
    }

    /// <summary>An etcd member is 'activating' until its cluster has a quorum.</summary>
    public static Task<IReadOnlyList<string>> InactiveAsync(
        this INode node, IReadOnlyList<string> units, CancellationToken cancellationToken) =>
        node.UnitsOutsideAsync(["active", "activating", "reloading"], units, cancellationToken);

    /// <summary>Leaves out a unit that is still stopping, because that is also the first half of a restart.</summary>
    public static Task<IReadOnlyList<string>> StoppedAsync(
        this INode node, IReadOnlyList<string> units, CancellationToken cancellationToken) =>
        node.UnitsOutsideAsync(["active", "activating", "reloading", "deactivating"], units, cancellationToken);

    /// <summary>Includes a unit that is still starting.</summary>
    public static Task<IReadOnlyList<string>> UnreadyAsync(
        this INode node, IReadOnlyList<string> units, CancellationToken cancellationToken) =>
        node.UnitsOutsideAsync(["active"], units, cancellationToken);

    /// <summary>A member that refuses clients may still vote, so only a closed peer port counts for the static pod.</summary>
    public static async Task<bool> RunsAsync(this INode node, EtcdCluster etcd, CancellationToken cancellationToken) =>
        etcd == EtcdCluster.Infra
            ? await node.UnreadyAsync([NodeUnits.InfraEtcd], cancellationToken) is []
            : await node.ListensAsync(etcd.PeerPort, cancellationToken);

    public static async Task<bool> ListensAsync(this INode node, int port, CancellationToken cancellationToken) =>
        ListeningPort.Find(await node.MustRunAsync(cancellationToken, "ss", "-Hltnp"), [port]) is not null;

    private static async Task<IReadOnlyList<string>> UnitsOutsideAsync(
        this INode node, string[] accepted, IReadOnlyList<string> units, CancellationToken cancellationToken)
    {
        var answer = await node.AskAsync(new(["systemctl", "is-active", .. units]), cancellationToken);
        var states = answer.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        return [.. units.Where((_, index) => index >= states.Length || !accepted.Contains(states[index]))];
    }

    public static async Task<IReadOnlyList<string>> DisabledAsync(
        this INode node, IReadOnlyList<string> units, CancellationToken cancellationToken)
    {
        var states = (await node.RunAsync(new(["systemctl", "is-enabled", .. units]), cancellationToken)).Output.Split('\n',
            StringSplitOptions.RemoveEmptyEntries);
        return [.. units.Where((_, index) =>
            index >= states.Length || states[index] is not ("enabled" or "static" or "generated" or "alias"))];
    }

    /// <summary>Manifests and folders of mirrors that are not planned. `find` lists one folder even if the other is missing.</summary>
    public static async Task<IReadOnlyList<string>> StrayPathsAsync(
        this INode node, NodeConfiguration desired, CancellationToken cancellationToken)
    {
        var listing = await node.RunAsync(
            new("find", "-H", NodePaths.Manifests, Path.GetDirectoryName(NodePaths.MirrorsPrefix)!, "-maxdepth", "1"), cancellationToken);
        return [.. from path in listing.Output.Split('\n').Order(StringComparer.Ordinal)
            let isMirror = path.StartsWith(NodePaths.MirrorsPrefix, StringComparison.Ordinal)
            where isMirror || (Path.GetDirectoryName(path) == NodePaths.Manifests && !Path.GetFileName(path).StartsWith('.'))
            where !desired.Paths.Any(known => $"{known}/".StartsWith($"{path}/", StringComparison.Ordinal))
            select isMirror ? $"{path}/" : path];
    }
}

internal sealed record NodeChanges(IReadOnlyList<NodeFile> Files, IReadOnlyList<NodeUnit> Units, IReadOnlyList<StaticPod> StaticPods)
{
    public IReadOnlyList<NodeFile> Certificates => [.. Files.Where(file => file.Path.Contains("/pki/", StringComparison.Ordinal))];

    /// <summary>Whether the node has or gets files or sysctls of the user.</summary>
    internal bool HasInventory { get; init; }

    /// <summary>The files on the node, by path.</summary>
    internal IReadOnlyDictionary<string, FileFact> Found { get; init; } = new Dictionary<string, FileFact>();

    internal bool RestartsInfraEtcd => Units.Any(unit => unit.Name == NodeUnits.InfraEtcd);

    /// <summary>Whether this static pod has an old manifest.</summary>
    internal bool Replaces(string pod) => StaticPods.Any(due => due.Name == pod && Found.ContainsKey(due.Manifest.Path));

    public static NodeChanges Compare(NodeConfiguration desired, IReadOnlyDictionary<string, FileFact> actual)
    {
        return new(
            [.. desired.Files.Where(Differs)],
            [.. desired.Units.Where(unit => Differs(unit.File) || actual.ContainsKey(unit.RestartDue.Path))],
            [.. desired.StaticPods.Where(pod => Differs(pod.Manifest))])
        {
            Found = actual,
            HasInventory = actual.ContainsKey(SettingsInventory.Path) || SettingsInventory.FilesOf(desired).Any(),
        };

        bool Differs(NodeFile file) => !actual.TryGetValue(file.Path, out var fact) || fact != file.Fact;
    }
}
