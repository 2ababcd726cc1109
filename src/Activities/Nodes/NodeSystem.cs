using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Nodes.FirstContact;
using Masterplan.Activities.Records;
using Masterplan.Activities.Specs;
using Masterplan.Activities.Steps;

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

    private static async Task<IReadOnlyList<string>> UnitsOutsideAsync(
        this INode node, string[] accepted, IReadOnlyList<string> units, CancellationToken cancellationToken)
    {
        var answer = await node.RunAsync(new(["systemctl", "is-active", .. units]), cancellationToken);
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

/// <summary>The hash is lower-case hexadecimal, the mode octal as in 0600, the owner as in root:root.</summary>
public sealed record FileFact(string Sha256, string Mode, string Owner);

/// <summary>Every read and change of a node goes through these calls. Lost connections and timeouts are transient.</summary>
public interface INode : IAsyncDisposable
{
    string Name { get; }

    /// <summary>Runs as root, without a shell. A non-zero exit code is a result, not an error.</summary>
    Task<CommandResult> RunAsync(NodeCommand command, CancellationToken cancellationToken = default);

    /// <summary>Missing files are absent from the answer.</summary>
    Task<IReadOnlyDictionary<string, FileFact>> InspectAsync(
        IReadOnlyCollection<string> paths, CancellationToken cancellationToken = default);

    /// <summary>Replaces each file as a whole, in the given order.</summary>
    Task UploadAsync(IReadOnlyCollection<NodeFile> files, CancellationToken cancellationToken = default);

    /// <summary>Returns fewer bytes at the end of the file.</summary>
    Task<byte[]> ReadAsync(string path, long offset, int length, CancellationToken cancellationToken = default);

    /// <summary>Writes in place. Only root may read a new file.</summary>
    Task WriteAsync(string path, long offset, ReadOnlyMemory<byte> content, CancellationToken cancellationToken = default);

    /// <summary>Deletes a folder only if its path ends with a slash. A missing path is no error.</summary>
    Task DeleteAsync(IReadOnlyCollection<string> paths, CancellationToken cancellationToken = default);

    /// <summary>Returns false if the node already had the file with this SHA-512.</summary>
    Task<bool> FetchAsync(NodeArtifact artifact, CancellationToken cancellationToken = default);

    /// <summary>The address from which the node sees this connection come. Null if that is unknown.</summary>
    Task<string?> ClientAddressAsync(CancellationToken cancellationToken = default) => Task.FromResult<string?>(null);
}

public interface INodeConnector
{
    /// <summary>Records the first host key of a node, and refuses another one later.</summary>
    Task<INode> OpenAsync(NodeTarget target, CancellationToken cancellationToken = default);

    /// <summary>Opens a connection to a node's port, and sends nothing.</summary>
    Task<PortState> ProbeAsync(string address, int port, CancellationToken cancellationToken) =>
        PortProbe.RunAsync(address, port, cancellationToken);

    async Task<INode> OpenAnyAsync(IReadOnlyList<NodeTarget> targets, CancellationToken cancellationToken)
    {
        foreach (var target in targets.SkipLast(1))
        {
            INode? node = null;
            try
            {
                node = await OpenAsync(target, cancellationToken);
                // An open connection does not prove that the node is still running.
                await node.InspectAsync(["/etc/machine-id"], cancellationToken);
                var answering = node;
                node = null;
                return answering;
            }
            catch (NodeException exception) when (exception.IsTransient)
            {
                // The next one may answer.
            }
            finally
            {
                if (node is not null)
                    await node.DisposeAsync();
            }
        }

        return await OpenAsync(targets[^1], cancellationToken);
    }
}

public sealed record NodeArtifact(string Url, string Sha512, string Path, string Mode = "0755")
{
    /// <summary>For a mirror that asks for a password.</summary>
    public RegistryLogin? Login { get; init; }
}

public sealed record NodeChanges(IReadOnlyList<NodeFile> Files, IReadOnlyList<NodeUnit> Units, IReadOnlyList<StaticPod> StaticPods)
{
    public IReadOnlyList<NodeFile> Certificates => [.. Files.Where(file => file.Path.Contains("/pki/", StringComparison.Ordinal))];

    /// <summary>Whether the node has or gets files or sysctls of the user.</summary>
    internal bool HasInventory { get; init; }

    public static NodeChanges Compare(NodeConfiguration desired, IReadOnlyDictionary<string, FileFact> actual)
    {
        return new(
            [.. desired.Files.Where(Differs)],
            [.. desired.Units.Where(unit => Differs(unit.File) || actual.ContainsKey(unit.RestartDue.Path))],
            [.. desired.StaticPods.Where(pod => Differs(pod.Manifest))])
        {
            HasInventory = actual.ContainsKey(SettingsInventory.Path) || SettingsInventory.FilesOf(desired).Any(),
        };

        bool Differs(NodeFile file) => !actual.TryGetValue(file.Path, out var fact) || fact != file.Fact;
    }
}

public sealed record NodeCommand(IReadOnlyList<string> Argv, string? StandardInput = null)
{
    public NodeCommand(params string[] argv) : this((IReadOnlyList<string>)argv)
    {
    }

    public TimeSpan Limit { get; init; } = NodeLimits.Command;

    public override string ToString() => string.Join(' ', Argv);
}

public sealed class NodeException(string message, bool isTransient, Exception? inner = null)
    : MasterplanException(message, isTransient, inner, exitCode: 5)
{
    /// <summary>The node answered, but did not accept the cluster's SSH key.</summary>
    public bool IsKeyRefused { get; init; }
}

/// <summary>Missing folders get mode 0755, or 0700 for a file with mode 0600.</summary>
public sealed record NodeFile(string Path, ReadOnlyMemory<byte> Content, string Mode = "0644", string Owner = "root:root")
{
    public FileFact Fact => new(Convert.ToHexStringLower(SHA256.HashData(Content.Span)), Mode, Owner);
}

internal static class NodeLimits
{
    public static readonly TimeSpan Command = TimeSpan.FromMinutes(1);

    /// <summary>systemd waits 90 s for a unit that does not stop.</summary>
    public static readonly TimeSpan Restart = TimeSpan.FromMinutes(3);

    public static readonly TimeSpan Upload = TimeSpan.FromMinutes(5);

    /// <summary>Workflows limit the attempts of these steps to 15 minutes.</summary>
    public static readonly TimeSpan Download = TimeSpan.FromMinutes(10);
}

public sealed record NodeTarget(string Cluster, string Name, string Address, SshKey Key)
{
    /// <summary>Those through which a node without a public address is reached. Empty for other nodes.</summary>
    public IReadOnlyList<NodeTarget> Masters { get; init; } = [];

    /// <summary>A reading of health gets a second connection while the first is in use, as during a long backup.</summary>
    public bool IsForReading { get; init; }

    public static IReadOnlyList<NodeTarget> MastersOf(ClusterPlan plan, IEnumerable<LedgerEntry> held, ClusterSecrets secrets)
    {
        var masters = held.AddressesOf(plan.Masters).ToList();

        // Reading a missing key would create it.
        if (masters.Count == 0)
            return [];

        var key = secrets.SshKey(plan.Name);
        return masters.ConvertAll(master => new NodeTarget(plan.Name, master.Key, master.Value, key));
    }

    /// <summary>A machine without a public address is reached through the masters among the held ones.</summary>
    internal static NodeTarget Of(
        ClusterPlan plan, LedgerEntry machine, IEnumerable<LedgerEntry> held, ClusterSecrets secrets)
    {
        var target = new NodeTarget(plan.Name, machine.Name, machine.SshAddress!, secrets.SshKey(plan.Name));
        if (machine.Address is not null)
            return target;

        var masters = MastersOf(plan, held.Where(entry => entry.PrivateAddress is not null), secrets);
        if (masters.Count == 0)
        {
            throw new NodeException(
                $"Node '{machine.Name}' has no public address, and no master is in its private network yet.",
                isTransient: true);
        }

        return target with { Masters = masters };
    }
}

public sealed record CommandResult(int ExitCode, string Output, string Error)
{
    public bool Succeeded => ExitCode == 0;
}
