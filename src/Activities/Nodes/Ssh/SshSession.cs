using System.Collections.Concurrent;
using System.Net;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Workflows.Steps;
using Renci.SshNet;
using Renci.SshNet.Common;

namespace Masterplan.Activities.Nodes.Ssh;

/// <summary>SSH.NET blocks threads while it waits, so its calls run on others.</summary>
internal sealed class SshSession(SshClient client, ForwardedPortLocal? way) : ISshSession
{
    private const int Port = 22;

    private static readonly TimeSpan KeepAlive = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan AnswerTime = TimeSpan.FromSeconds(15);

    public bool IsConnected => client.IsConnected;

    /// <summary>The session owns the forwarded port that leads to its node.</summary>
    public static async Task<SshSession> ConnectAsync(
        NodeTarget target, HostKeys hostKeys, ForwardedPortLocal? way, CancellationToken cancellationToken)
    {
        using var key = new MemoryStream(Encoding.UTF8.GetBytes(target.Key.PrivateKey));
        var (host, port) = way is null ? (target.Address, Port) : (way.BoundHost, (int)way.BoundPort);
        var method = new PrivateKeyAuthenticationMethod("core", new PrivateKeyFile(key));
        var information = new ConnectionInfo(host, port, "core", method) { Timeout = AnswerTime };
        var connecting = new SshClient(information) { KeepAliveInterval = KeepAlive };
        string? shown = null;
        // Refuses a wrong key during the handshake, before anything is sent. The key of a new node is recorded after it.
        connecting.HostKeyReceived += (_, received) =>
        {
            shown = $"{received.HostKeyName} SHA256:{received.FingerPrintSHA256}";
            received.CanTrust = hostKeys.Known(target) is not { } known || known == shown;
        };
        try
        {
            await Task.Run(() => connecting.ConnectAsync(cancellationToken), cancellationToken);
            await hostKeys.CheckAsync(target, shown!, cancellationToken);
            return new SshSession(connecting, way);
        }
        catch (Exception exception) when (exception is SshException or IOException or System.Net.Sockets.SocketException)
        {
            connecting.Dispose();
            if (shown is not null)
                await hostKeys.CheckAsync(target, shown, cancellationToken);
            throw new NodeException($"Node '{target.Name}' at {target.Address} cannot be reached over SSH: {exception.Message}",
                exception is not SshAuthenticationException, exception)
            {
                IsKeyRefused = exception is SshAuthenticationException,
                Cause = exception is SshAuthenticationException ? null : new Cause.NodeUnreachable(target.Name),
            };
        }
        catch
        {
            connecting.Dispose();
            throw;
        }
    }

    public Task<CommandResult> RunAsync(string commandLine, ReadOnlyMemory<byte>? input) => Task.Run(async () =>
    {
        try
        {
            using var command = client.CreateCommand(commandLine);
            var running = command.ExecuteAsync();
            if (input is { } bytes)
            {
                await using var stream = command.CreateInputStream();
                await stream.WriteAsync(bytes);
            }

            await running;
            return new CommandResult(command.ExitStatus ?? -1, command.Result, command.Error);
        }
        catch (Exception exception) when (exception is SshException or IOException or ObjectDisposedException
            or System.Net.Sockets.SocketException)
        {
            throw new NodeException(exception.Message, isTransient: true, exception);
        }
    });

    // SSH.NET's own keep-alive does not ask for an answer.
    public async Task<bool> AnswersAsync()
    {
        try
        {
            await RunAsync("true", null);
            return true;
        }
        catch (NodeException exception)
        {
            return exception.InnerException is not SshOperationTimeoutException;
        }
    }

    public ForwardedPortLocal Forward(string address)
    {
        foreach (var ended in client.ForwardedPorts.Where(port => !port.IsStarted).ToList())
            client.RemoveForwardedPort(ended);
        var port = new ForwardedPortLocal(IPAddress.Loopback.ToString(), address, Port);
        client.AddForwardedPort(port);
        // SSH.NET blocks a thread of the pool for each port in use.
        ThreadPool.GetMinThreads(out var threads, out var others);
        ThreadPool.SetMinThreads(Math.Max(threads, Environment.ProcessorCount + client.ForwardedPorts.Count()), others);
        port.Start();
        return port;
    }

    public void Dispose()
    {
        client.Dispose();
        way?.Dispose();
    }
}

internal interface ISshSession : IDisposable
{
    bool IsConnected { get; }

    /// <summary>If the session is disposed, the command continues and its result is lost.</summary>
    Task<CommandResult> RunAsync(string commandLine, ReadOnlyMemory<byte>? input);

    /// <summary>A refusal is an answer too.</summary>
    Task<bool> AnswersAsync();
}

internal sealed class SshConnector(HostKeys hostKeys, TimeProvider clock) : INodeConnector, IDisposable
{
    private readonly ConcurrentDictionary<string, SshConnection> _connections = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, SshBridge> _bridges = new(StringComparer.Ordinal);

    /// <summary>By node. Masters may be replaced while a connection exists.</summary>
    private readonly ConcurrentDictionary<string, IReadOnlyList<NodeTarget>> _masters = new(StringComparer.Ordinal);

    public async Task<INode> OpenAsync(NodeTarget target, CancellationToken cancellationToken = default)
    {
        _masters[Key(target)] = target.Masters;
        var connection = _connections.GetOrAdd(Key(target), Create);
        if (target.IsForReading && connection.IsInUse)
            connection = _connections.GetOrAdd($"{Key(target)} reading", Create);

        await connection.EnterAsync(cancellationToken);
        return new SshNode(target.Name, connection);

        SshConnection Create(string key) => new(target, token => ConnectAsync(target, token), clock);
    }

    public void Dispose()
    {
        foreach (var connection in _connections.Values)
            connection.Dispose();
        foreach (var bridge in _bridges.Values)
            bridge.Dispose();
    }

    /// <summary>A new cluster may have the name and the addresses of a deleted one, but has another key.</summary>
    private static string Key(NodeTarget target) => $"{target.Cluster} {target.Name} {target.Address} {target.Key.PublicKey}";

    private async Task<ISshSession> ConnectAsync(NodeTarget target, CancellationToken cancellationToken)
    {
        var masters = _masters[Key(target)];
        var way = masters.Count == 0 ? null : await FindWayAsync(masters, target.Address, cancellationToken);
        try
        {
            return await SshSession.ConnectAsync(target, hostKeys, way, cancellationToken);
        }
        catch when (way is not null)
        {
            // This blocks until the master has given up on the node.
            _ = Task.Run(way.Dispose, CancellationToken.None);
            throw;
        }
    }

    private async Task<ForwardedPortLocal> FindWayAsync(
        IReadOnlyList<NodeTarget> masters, string address, CancellationToken cancellationToken)
    {
        NodeException? unreachable = null;
        foreach (var master in masters)
        {
            try
            {
                return await _bridges.GetOrAdd(Key(master), _ => new(master, hostKeys, clock)).OpenAsync(address, cancellationToken);
            }
            catch (NodeException exception) when (exception.IsTransient)
            {
                unreachable = exception;
            }
        }

        throw unreachable!;
    }
}
