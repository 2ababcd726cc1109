using System.Threading.Channels;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Ssh;

namespace Masterplan.Activities.Tests.Nodes.Ssh;

/// <summary>A node that does what the test says, when it says so.</summary>
internal sealed class FakeSession : ISshSession
{
    private readonly Channel<TaskCompletionSource<bool>> asked = Channel.CreateUnbounded<TaskCompletionSource<bool>>();

    public TaskCompletionSource<CommandResult> Command { get; } = new();

    public bool IsConnected => !Disposed.Task.IsCompleted;

    public TaskCompletionSource Disposed { get; } = new();

    public Task<CommandResult> RunAsync(string commandLine, ReadOnlyMemory<byte>? input) => Command.Task;

    public Task<bool> AnswersAsync()
    {
        var answer = new TaskCompletionSource<bool>();
        asked.Writer.TryWrite(answer);
        return answer.Task;
    }

    /// <summary>Waits for the next keep-alive, and returns its open answer.</summary>
    public Task<TaskCompletionSource<bool>> UntilAskedAsync() => asked.Reader.ReadAsync().AsTask();

    public void Dispose() => Disposed.TrySetResult();
}
