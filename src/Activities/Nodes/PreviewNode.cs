using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Nodes;

/// <summary>
/// A node in a preview.
/// Only commands that read reach the machine; everything else succeeds without an effect.
/// A node that does not exist yet has no machine, and only the files that are assumed.
/// </summary>
internal sealed class PreviewNode(string name, INode? machine, Preview preview) : INode
{
    private static readonly CommandResult Skipped = new(0, "", "");
    private static readonly CommandResult Missing = new(1, "", "The machine does not exist yet.");

    private readonly AssumedFiles _assumed = preview.Part<AssumedFiles>();

    public string Name => name;

    public async Task<CommandResult> RunAsync(
        NodeCommand command, CancellationToken cancellationToken = default)
    {
        var words = command.Argv.Where(word => !word.StartsWith("--", StringComparison.Ordinal));
        if (!OnlyReads([.. words]))
            return Skipped;
        if (machine is null)
            return Missing;

        return await AskAsync(() => machine.RunAsync(command, cancellationToken));
    }

    public async Task<IReadOnlyDictionary<string, FileFact>> InspectAsync(
        IReadOnlyCollection<string> paths, CancellationToken cancellationToken = default)
    {
        var assumed = _assumed.Of(name);
        var unknown = paths.Where(path => !assumed.ContainsKey(path)).ToList();
        Dictionary<string, FileFact> facts = [];
        if (machine is not null && unknown.Count > 0)
        {
            var found = await AskAsync(() => machine.InspectAsync(unknown, cancellationToken));
            facts = found.ToDictionary();
        }

        foreach (var file in paths.Select(assumed.GetValueOrDefault).OfType<NodeFile>())
            facts[file.Path] = file.Fact;

        return facts;
    }

    public async Task<byte[]> ReadAsync(
        string path, long offset, int length, CancellationToken cancellationToken = default)
    {
        var isAssumed = _assumed.Of(name).TryGetValue(path, out var file);
        if (!isAssumed && machine is not null)
            return await AskAsync(() => machine.ReadAsync(path, offset, length, cancellationToken));

        var content = file?.Content.ToArray() ?? [];
        return [.. content.Skip((int)offset).Take(length)];
    }

    public async Task<string?> ClientAddressAsync(CancellationToken cancellationToken = default) =>
        machine is null ? null : await machine.ClientAddressAsync(cancellationToken);

    public Task UploadAsync(
        IReadOnlyCollection<NodeFile> files, CancellationToken cancellationToken = default) =>
        Task.CompletedTask;

    public Task WriteAsync(
        string path,
        long offset,
        ReadOnlyMemory<byte> content,
        CancellationToken cancellationToken = default) =>
        Task.CompletedTask;

    public Task DeleteAsync(
        IReadOnlyCollection<string> paths, CancellationToken cancellationToken = default) =>
        Task.CompletedTask;

    public Task<bool> FetchAsync(NodeArtifact artifact, CancellationToken cancellationToken = default) =>
        Task.FromResult(true);

    public ValueTask DisposeAsync() => machine?.DisposeAsync() ?? ValueTask.CompletedTask;

    private async Task<T> AskAsync<T>(Func<Task<T>> ask)
    {
        try
        {
            return await ask();
        }
        catch (NodeException exception) when (exception.IsTransient)
        {
            preview.NoteSilence(name, exception.Message);
            throw;
        }
    }

    /// <summary>The words of a command, without its long options.</summary>
    private static bool OnlyReads(string[] words) => (Path.GetFileName(words[0]), words[1..]) switch
    {
        ("cat" or "find" or "test" or "ss" or "curl", _) => true,
        ("kubelet", []) => true,
        ("masterplan-wireguard", ["report"]) => true,
        ("update_engine_client", ["-status"]) => true,
        ("ip", [.., "show", "to", _]) => true,
        ("systemctl", ["is-active" or "is-enabled", ..]) => true,
        ("etcdctl", ["get", ..]) => true,
        ("etcdctl", ["member" or "alarm", "list", ..]) => true,
        ("etcdctl", ["endpoint" or "auth", "status", ..]) => true,
        _ => false,
    };
}
