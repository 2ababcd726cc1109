using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;

namespace Masterplan.Activities.Backups.Drills;

/// <summary>
/// A place on a master for programs that must reach nothing. A transient unit holds a network with loopback only. When it ends, systemd
/// stops the programs and deletes both folders. It ends by itself if Masterplan falls silent.
/// </summary>
internal sealed class Sandbox(SharedNode node, string run, long memory, TimeProvider clock, CancellationToken cancellationToken)
{
    /// <summary>systemd deletes folders with this prefix at each boot (tmpfiles.d/systemd-tmp.conf).</summary>
    public const string Data = "/var/tmp/systemd-private-masterplan-copy";

    /// <summary>In memory, for keys.</summary>
    public const string Keys = $"/run/{Holder}";

    /// <summary>The fixed name lets only one copy run on a master.</summary>
    private const string Holder = "masterplan-copy";
    private const string Description = "Masterplan's copy for run ";
    private const string Alive = $"{Keys}/alive";

    /// <summary>Shorter than the holder's sleep, so that no command outlasts the sign of life before it.</summary>
    private static readonly TimeSpan LongestCommand = TimeSpan.FromSeconds(150);
    private static readonly TimeSpan Renewal = TimeSpan.FromSeconds(15);

    private static readonly string[] Confinement =
    [
        $"BindsTo={Holder}.service", $"After={Holder}.service", "Nice=10", "CPUWeight=20", "IOWeight=10", "OOMScoreAdjust=1000",
        "KillSignal=SIGKILL", "NoNewPrivileges=yes", "CapabilityBoundingSet=", "ProtectSystem=strict", $"ReadWritePaths={Data}",
        $"InaccessiblePaths={NodePaths.KubernetesPki} {EtcdCluster.Kubernetes.DataFolder} {EtcdCluster.Infra.DataFolder}",
    ];

    private string _holder = "";
    private long _renewedAt;

    public INode Node => node;

    /// <summary>The run whose copy is on the node, or null.</summary>
    public static async Task<string?> OwnerAsync(INode node, CancellationToken cancellationToken)
    {
        var shown = await node.MustRunAsync(cancellationToken, "systemctl", "show", "--value", "--property=Description", Holder);
        return shown.StartsWith(Description, StringComparison.Ordinal) ? shown[Description.Length..].Trim() : null;
    }

    /// <summary>Leaves the copy of another run alone.</summary>
    public static async Task RemoveAsync(INode node, string run, CancellationToken cancellationToken)
    {
        if (await OwnerAsync(node, cancellationToken) == run)
            await node.MustRunAsync(cancellationToken, "systemctl", "stop", Holder);
    }

    public async Task OpenAsync()
    {
        string[] properties =
        [
            $"Description={Description}{run}", "Type=exec", "PrivateNetwork=yes", $"RuntimeDirectory={Holder}", "RuntimeDirectoryMode=0700",
            $"ExecStartPre=/usr/bin/mkdir -p -m 0700 {Data}", $"ExecStopPost=/usr/bin/rm -rf {Data}",
        ];
        await node.MustRunAsync(
            SystemdRun(Holder, properties, ["/bin/sh", "-c", $"while sleep 180 && rm {Alive}; do :; done"]), cancellationToken);
        _holder = (await node.MustRunAsync(cancellationToken, "systemctl", "show", "--value", "--property=MainPID", Holder)).Trim();
        node.BeforeEach = RenewAsync;
    }

    /// <summary>The share is that of the copy's memory.</summary>
    public Task<CommandResult> StartAsync(string name, double share, IEnumerable<string> properties, IEnumerable<string> command)
    {
        var limit = (long)(memory * share);
        string[] all =
        [
            .. Confinement, $"NetworkNamespacePath=/proc/{_holder}/ns/net", $"MemoryMax={limit}",
            $"Environment=GOMEMLIMIT={limit / 10 * 8}", $"StandardOutput=truncate:{LogOf(name)}", .. properties,
        ];
        return node.RunAsync(SystemdRun(UnitOf(name), all, command), cancellationToken);
    }

    public async Task<bool> IsRunningAsync(string name) => (await node.InactiveAsync([UnitOf(name)], cancellationToken)).Count == 0;

    /// <summary>A unit that has ended is unknown, which is no fault.</summary>
    public Task StopAsync(params string[] names) => node.RunAsync(new(["systemctl", "stop", .. names.Select(UnitOf)]), cancellationToken);

    /// <summary>Why a program has ended. Throws a transient fault if the whole sandbox is gone, as after a reboot.</summary>
    public async Task<string> LastWordsAsync(string name)
    {
        var log = await node.MustRunAsync(cancellationToken, "tail", "-n", "1", LogOf(name));
        return log.Trim() is { Length: > 0 } line ? ErrorLines.Clean(line) : "it logged nothing";
    }

    public Task<CommandResult> EnterAsync(IEnumerable<string> command, string? input = null) => node.RunAsync(
        new(["nsenter", "--target", _holder, "--net", .. command], input) { Limit = LongestCommand }, cancellationToken);

    private static string UnitOf(string name) => $"{Holder}-{name}";

    private static string LogOf(string name) => $"{Data}/{name}.log";

    private static NodeCommand SystemdRun(string unit, IEnumerable<string> properties, IEnumerable<string> command) =>
        new(["systemd-run", "--quiet", "--collect", $"--unit={unit}", .. properties.Select(one => $"--property={one}"), "--", .. command])
        {
            Limit = LongestCommand,
        };

    private async Task RenewAsync(INode open)
    {
        if (_renewedAt != 0 && clock.GetElapsedTime(_renewedAt) < Renewal)
            return;
        await open.MustRunAsync(cancellationToken, "touch", Alive);
        _renewedAt = clock.GetTimestamp();
    }
}

/// <summary>Opens the node for each call. One step at a time uses a node, and a drill must not keep others waiting for minutes.</summary>
internal sealed class SharedNode(INodeConnector connector, NodeTarget target) : INode
{
    public string Name => target.Name;

    public Func<INode, Task>? BeforeEach { get; set; }

    public Task<CommandResult> RunAsync(NodeCommand command, CancellationToken cancellationToken = default) =>
        UseAsync(node => node.RunAsync(command, cancellationToken), cancellationToken);

    public Task<IReadOnlyDictionary<string, FileFact>> InspectAsync(
        IReadOnlyCollection<string> paths, CancellationToken cancellationToken = default) =>
        UseAsync(node => node.InspectAsync(paths, cancellationToken), cancellationToken);

    public Task UploadAsync(IReadOnlyCollection<NodeFile> files, CancellationToken cancellationToken = default) =>
        DoAsync(node => node.UploadAsync(files, cancellationToken), cancellationToken);

    public Task<byte[]> ReadAsync(string path, long offset, int length, CancellationToken cancellationToken = default) =>
        UseAsync(node => node.ReadAsync(path, offset, length, cancellationToken), cancellationToken);

    public Task WriteAsync(string path, long offset, ReadOnlyMemory<byte> content, CancellationToken cancellationToken = default) =>
        DoAsync(node => node.WriteAsync(path, offset, content, cancellationToken), cancellationToken);

    public Task DeleteAsync(IReadOnlyCollection<string> paths, CancellationToken cancellationToken = default) =>
        DoAsync(node => node.DeleteAsync(paths, cancellationToken), cancellationToken);

    public Task<bool> FetchAsync(NodeArtifact artifact, CancellationToken cancellationToken = default) =>
        UseAsync(node => node.FetchAsync(artifact, cancellationToken), cancellationToken);

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private Task<bool> DoAsync(Func<INode, Task> act, CancellationToken cancellationToken) => UseAsync(
        async node =>
        {
            await act(node);
            return true;
        },
        cancellationToken);

    private async Task<T> UseAsync<T>(Func<INode, Task<T>> use, CancellationToken cancellationToken)
    {
        await using var node = await connector.OpenAsync(target, cancellationToken);
        if (BeforeEach is { } before)
            await before(node);
        return await use(node);
    }
}
