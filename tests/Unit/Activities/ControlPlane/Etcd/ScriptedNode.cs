using System.Text.Json;
using Masterplan.Activities.Nodes.Connections;

namespace Masterplan.Activities.Tests.ControlPlane.Etcd;

/// <summary>A node that answers commands from a script; what it does not know fails.</summary>
internal sealed class ScriptedNode : INode, INodeConnector
{
    private readonly List<(string Part, CommandResult Result)> answers = [];

    public string Name => "demo-master-1";

    public List<NodeCommand> Commands { get; } = [];

    /// <summary>Every file exists, and has this content.</summary>
    public TaskCompletionSource<string> Content { get; } = new();

    public ScriptedNode Answers(string part, string output, int exitCode = 0, string error = "")
    {
        answers.Add((part, new(exitCode, output, error)));
        return this;
    }

    /// <summary>Three members, of which the second leads.</summary>
    public ScriptedNode HasHealthyEtcd()
    {
        int[] ids = [1, 2, 3];
        var members = ids.Select(id => new { ID = id, name = $"demo-master-{id}", peerURLs = new[] { $"https://192.0.2.{id}:2380" } });
        var states = ids.Select(id => new
        {
            Endpoint = $"https://192.0.2.{id}:2379",
            Status = new { header = new { cluster_id = 7, member_id = id }, version = "3.6.15", dbSize = 1, leader = 2, raftIndex = 1, raftTerm = 1, raftAppliedIndex = 1 },
        });
        return Answers("member list", JsonSerializer.Serialize(new { members }))
            .Answers("endpoint status", JsonSerializer.Serialize(states))
            .Answers("get health", "{}")
            .Answers("alarm list", "");
    }

    public Task<CommandResult> RunAsync(NodeCommand command, CancellationToken cancellationToken = default)
    {
        Commands.Add(command);
        var found = answers.Find(answer => command.ToString().Contains(answer.Part, StringComparison.Ordinal)).Result;
        return Task.FromResult(found ?? new(1, "", "context deadline exceeded"));
    }

    public Task<INode> OpenAsync(NodeTarget target, CancellationToken cancellationToken = default) => Task.FromResult<INode>(this);

    public async Task<IReadOnlyDictionary<string, FileFact>> InspectAsync(IReadOnlyCollection<string> paths, CancellationToken cancellationToken = default)
    {
        var content = System.Text.Encoding.UTF8.GetBytes(await Content.Task);
        return paths.ToDictionary(path => path, path => new NodeFile(path, content, "0600").Fact);
    }

    public Task UploadAsync(IReadOnlyCollection<NodeFile> files, CancellationToken cancellationToken = default) => throw new NotSupportedException();

    public Task<byte[]> ReadAsync(string path, long offset, int length, CancellationToken cancellationToken = default) => throw new NotSupportedException();

    public Task WriteAsync(string path, long offset, ReadOnlyMemory<byte> content, CancellationToken cancellationToken = default) => throw new NotSupportedException();

    public Task DeleteAsync(IReadOnlyCollection<string> paths, CancellationToken cancellationToken = default) => throw new NotSupportedException();

    public Task<bool> FetchAsync(NodeArtifact artifact, CancellationToken cancellationToken = default) => throw new NotSupportedException();

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
