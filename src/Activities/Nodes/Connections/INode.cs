using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Nodes.Connections;

/// <summary>
/// Every read and change of a node goes through these calls. Lost connections and timeouts are transient.
/// </summary>
internal interface INode : IAsyncDisposable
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
    Task<byte[]> ReadAsync(
        string path, long offset, int length, CancellationToken cancellationToken = default);

    /// <summary>Writes in place. Only root may read a new file.</summary>
    Task WriteAsync(
        string path,
        long offset,
        ReadOnlyMemory<byte> content,
        CancellationToken cancellationToken = default);

    /// <summary>Deletes a folder only if its path ends with a slash. A missing path is no error.</summary>
    Task DeleteAsync(IReadOnlyCollection<string> paths, CancellationToken cancellationToken = default);

    /// <summary>Returns false if the node already had the file with this SHA-512.</summary>
    Task<bool> FetchAsync(NodeArtifact artifact, CancellationToken cancellationToken = default);

    /// <summary>The address from which the node sees this connection come. Null if that is unknown.</summary>
    Task<string?> ClientAddressAsync(CancellationToken cancellationToken = default) =>
        Task.FromResult<string?>(null);
}

internal sealed record NodeCommand(IReadOnlyList<string> Argv, string? StandardInput = null)
{
    public NodeCommand(params string[] argv) : this((IReadOnlyList<string>)argv)
    {
    }

    public TimeSpan Limit { get; init; } = NodeLimits.Command;

    public override string ToString() => string.Join(' ', Argv);
}

internal sealed record CommandResult(int ExitCode, string Output, string Error)
{
    public bool Succeeded => ExitCode == 0;
}

internal sealed class NodeException(string message, bool isTransient, Exception? inner = null)
    : MasterplanException(message, isTransient, inner, exitCode: 5)
{
    /// <summary>The node answered, but did not accept the cluster's SSH key.</summary>
    public bool IsKeyRefused { get; init; }

    private protected override Cause UsualCause => new Cause.NodeRefuses();

    internal static NodeException Unreachable(string node, string message, Exception? inner = null) =>
        new(message, isTransient: true, inner) { Cause = new Cause.NodeUnreachable(node) };
}
