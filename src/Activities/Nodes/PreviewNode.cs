using System.Collections.Concurrent;

namespace Masterplan.Activities.Nodes;

/// <summary>
/// A node in a preview. Only commands that read reach the machine; everything else succeeds without an effect. A node that does not
/// exist yet has no machine, and only the files that are assumed.
/// </summary>
internal sealed class PreviewNode(string name, INode? machine, IReadOnlyList<NodeFile> assumed) : INode
{
    private static readonly CommandResult Skipped = new(0, "", "");
    private static readonly CommandResult Missing = new(1, "", "The machine does not exist yet.");

    public string Name => name;

    public async Task<CommandResult> RunAsync(NodeCommand command, CancellationToken cancellationToken = default)
    {
        if (!OnlyReads([.. command.Argv.Where(word => !word.StartsWith("--", StringComparison.Ordinal))]))
            return Skipped;
        return machine is null ? Missing : await machine.RunAsync(command, cancellationToken);
    }

    public async Task<IReadOnlyDictionary<string, FileFact>> InspectAsync(
        IReadOnlyCollection<string> paths, CancellationToken cancellationToken = default) =>
        machine is null
            ? assumed.Where(file => paths.Contains(file.Path)).ToDictionary(file => file.Path, file => file.Fact)
            : await machine.InspectAsync(paths, cancellationToken);

    public async Task<byte[]> ReadAsync(string path, long offset, int length, CancellationToken cancellationToken = default) =>
        machine is null
            ? [.. assumed.Where(file => file.Path == path).SelectMany(file => file.Content.ToArray()).Skip((int)offset).Take(length)]
            : await machine.ReadAsync(path, offset, length, cancellationToken);

    public async Task<string?> ClientAddressAsync(CancellationToken cancellationToken = default) =>
        machine is null ? null : await machine.ClientAddressAsync(cancellationToken);

    public Task UploadAsync(IReadOnlyCollection<NodeFile> files, CancellationToken cancellationToken = default) => Task.CompletedTask;

    public Task WriteAsync(string path, long offset, ReadOnlyMemory<byte> content, CancellationToken cancellationToken = default) =>
        Task.CompletedTask;

    public Task DeleteAsync(IReadOnlyCollection<string> paths, CancellationToken cancellationToken = default) => Task.CompletedTask;

    public Task<bool> FetchAsync(NodeArtifact artifact, CancellationToken cancellationToken = default) => Task.FromResult(true);

    public ValueTask DisposeAsync() => machine?.DisposeAsync() ?? ValueTask.CompletedTask;

    /// <summary>The words of a command, without its long options.</summary>
    private static bool OnlyReads(string[] words) => (Path.GetFileName(words[0]), words[1..]) switch
    {
        ("cat" or "find" or "test" or "ss" or "curl", _) => true,
        ("kubelet", []) => true,
        ("ip", [.., "show", "to", _]) => true,
        ("systemctl", ["is-active" or "is-enabled", ..]) => true,
        ("etcdctl", ["get", ..] or ["member" or "alarm", "list", ..] or ["endpoint" or "auth", "status", ..]) => true,
        _ => false,
    };
}

/// <summary>The files of the machines that a run would have created and configured by now.</summary>
internal sealed class AssumedFiles
{
    public ConcurrentDictionary<string, IReadOnlyList<NodeFile>> OfNode { get; } = new(StringComparer.Ordinal);
}
