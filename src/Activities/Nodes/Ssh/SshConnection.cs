using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Nodes.Connections;

namespace Masterplan.Activities.Nodes.Ssh;

/// <summary>One step uses it at a time.</summary>
internal sealed class SshConnection(NodeTarget target, Func<CancellationToken, Task<ISshSession>> connect, TimeProvider clock) : IDisposable
{
    private static readonly TimeSpan ConnectLimit = TimeSpan.FromSeconds(30);

    /// <summary>How often the node is asked for a sign of life while a command runs.</summary>
    private static readonly TimeSpan KeepAlive = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan AnswerTime = TimeSpan.FromSeconds(15);

    private readonly SemaphoreSlim _turn = new(1, 1);
    private ISshSession? _session;

    public IBastions? Bastions { get; init; }

    public bool IsInUse => _turn.CurrentCount == 0;

    public async Task EnterAsync(CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken);
        try
        {
            if (_session?.IsConnected != true)
                await ConnectAsync(cancellationToken);
        }
        catch
        {
            _turn.Release();
            throw;
        }
    }

    public void Leave() => _turn.Release();

    /// <summary>Drops the connection if the command is cancelled or exceeds its limit.</summary>
    public async Task<CommandResult> RunAsync(SshCommandLine command, CancellationToken cancellationToken)
    {
        if (_session is null)
            await ConnectAsync(cancellationToken);
        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var running = _session!.RunAsync(command.Text, command.Input);
        var late = Task.Delay(command.Limit, clock, over.Token);
        var silent = UntilSilentAsync(_session, over.Token);
        var first = await Task.WhenAny(running, late, silent);
        await over.CancelAsync();
        var broken = running.Exception?.InnerException as NodeException;
        if (first == running && broken is null)
            return await running;
        Drop();
        await BlameBastionAsync();
        cancellationToken.ThrowIfCancellationRequested();
        if (broken is not null)
        {
            var message = $"The connection to node '{target.Name}' at {target.Address} broke: {broken.Message}";
            throw NodeException.Unreachable(target.Name, message, broken);
        }

        if (first == late)
        {
            throw new NodeException($"'{command.Title}' on node '{target.Name}' did not end within {command.Limit.TotalSeconds:0} s. "
                + "See there what it waits for (`ps`, `journalctl`); the node ends it soon.", isTransient: true);
        }

        throw NodeException.Unreachable(target.Name, $"Node '{target.Name}' at {target.Address} fell silent during '{command.Title}': "
            + $"it has not answered for {(KeepAlive + AnswerTime).TotalSeconds:0} s. See whether it has power and network.");
    }

    public void Dispose()
    {
        _session?.Dispose();
        _turn.Dispose();
    }

    private async Task ConnectAsync(CancellationToken cancellationToken)
    {
        Drop();
        using var limit = new CancellationTokenSource(ConnectLimit, clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        var connecting = connect(either.Token);
        try
        {
            _session = await connecting.WaitAsync(either.Token);
        }
        catch (OperationCanceledException exception)
        {
            Abandon(connecting);
            await BlameBastionAsync();
            cancellationToken.ThrowIfCancellationRequested();
            throw NodeException.Unreachable(target.Name, $"Node '{target.Name}' at {target.Address} cannot be reached "
                + $"over SSH: it did not accept the connection within {ConnectLimit.TotalSeconds:0} s", exception);
        }
        catch (NodeException exception) when (exception.IsTransient)
        {
            await BlameBastionAsync();
            throw;
        }
    }

    /// <summary>It also follows a cancellation, which may be the timeout of a caller that judges the node.</summary>
    private Task BlameBastionAsync() => target.FirstBastion is { } bastion ? Bastions!.BlameAsync(bastion) : Task.CompletedTask;

    private async Task UntilSilentAsync(ISshSession asked, CancellationToken over)
    {
        while (true)
        {
            await Task.Delay(KeepAlive, clock, over);
            var patience = Task.Delay(AnswerTime, clock, over);
            var answer = asked.AnswersAsync();
            if (await Task.WhenAny(answer, patience) == patience || !await answer)
                return;
        }
    }

    /// <summary>Closing may block too, if the other side no longer accepts anything.</summary>
    private void Drop()
    {
        if (_session is { } broken)
            Abandon(Task.FromResult(broken));
        _session = null;
    }

    private static void Abandon(Task<ISshSession> unwanted) => _ = unwanted.ContinueWith(
        connected => connected.Result.Dispose(), CancellationToken.None, TaskContinuationOptions.OnlyOnRanToCompletion,
        TaskScheduler.Default);
}

internal sealed record SshCommandLine(string Text, ReadOnlyMemory<byte>? Input, string Title, TimeSpan Limit);
