using System.Net;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Workflows.Steps;
using Renci.SshNet;
using Renci.SshNet.Common;
using Renci.SshNet.Messages.Transport;

namespace Masterplan.Activities.Nodes.Ssh;

/// <summary>SSH.NET blocks threads while it waits, so its calls run on others.</summary>
internal sealed class SshSession(SshClient client, ForwardedPortLocal? way) : ISshSession
{
    public const int Port = 22;

    private static readonly TimeSpan KeepAlive = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan AnswerTime = TimeSpan.FromSeconds(15);

    public bool IsConnected => client.IsConnected;

    /// <summary>The session owns the forwarded port that leads to its node.</summary>
    public static async Task<SshSession> ConnectAsync(
        NodeTarget target, HostKeys hostKeys, ForwardedPortLocal? way, CancellationToken cancellationToken)
    {
        var (host, port) = way is null ? (target.Address, Port) : (way.BoundHost, (int)way.BoundPort);
        var connecting = ClientOf(host, port, "core", target.Key.PrivateKey);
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

    /// <summary>Throws <see cref="RouteException"/>. Nothing is sent to a host with another key.</summary>
    public static async Task<SshSession> ConnectAsync(Bastion bastion, CancellationToken cancellationToken)
    {
        var (type, hostKey) = (bastion.HostKey.Split(' ')[0], bastion.HostKey.Split(' ')[1]);
        var connecting = ClientOf(bastion.Address, bastion.Port, bastion.User, bastion.PrivateKey);

        // A host has a key of each type, and shows the first that the client asks for.
        string[] wanted = type == "ssh-rsa" ? ["rsa-sha2-512", "rsa-sha2-256"] : [type];
        foreach (var other in connecting.ConnectionInfo.HostKeyAlgorithms.Keys.Except(wanted).ToList())
            connecting.ConnectionInfo.HostKeyAlgorithms.Remove(other);

        var shown = $"no key of the type {type}";
        connecting.HostKeyReceived += (_, received) =>
        {
            shown = $"the key SHA256:{received.FingerPrintSHA256}";
            received.CanTrust = Convert.ToBase64String(received.HostKey) == hostKey;
        };
        try
        {
            await Task.Run(() => connecting.ConnectAsync(cancellationToken), cancellationToken);
            return new SshSession(connecting, way: null);
        }
        catch (Exception exception)
        {
            connecting.Dispose();
            cancellationToken.ThrowIfCancellationRequested();
            throw exception switch
            {
                SshAuthenticationException => bastion.Refusal("refuses the login. Check its user and privateKey.", exception),
                SshConnectionException { DisconnectReason: DisconnectReason.KeyExchangeFailed } =>
                    bastion.Refusal($"shows {shown}, and not its hostKey. Another machine may answer; nothing was sent to it.", exception),
                _ => bastion.Silence(exception.Message, exception),
            };
        }
    }

    /// <summary>Null if SSH.NET can log in with it.</summary>
    public static string? FaultOf(string privateKey)
    {
        try
        {
            Read(privateKey).Dispose();
            return null;
        }
        catch (SshPassPhraseNullOrEmptyException)
        {
            return "has a passphrase. Remove it with `ssh-keygen -p`.";
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            return "is no private key in the format of OpenSSH or PEM.";
        }
    }

    /// <summary>Closing blocks until the other side has given up on the connection.</summary>
    public static void Close(ForwardedPortLocal way) => _ = Task.Run(way.Dispose, CancellationToken.None);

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

    public ForwardedPortLocal Forward(string address, int target)
    {
        foreach (var ended in client.ForwardedPorts.Where(port => !port.IsStarted).ToList())
            client.RemoveForwardedPort(ended);
        var port = new ForwardedPortLocal(IPAddress.Loopback.ToString(), address, (uint)target);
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

    private static SshClient ClientOf(string host, int port, string user, string privateKey)
    {
        var method = new PrivateKeyAuthenticationMethod(user, Read(privateKey));
        return new(new ConnectionInfo(host, port, user, method) { Timeout = AnswerTime }) { KeepAliveInterval = KeepAlive };
    }

    private static PrivateKeyFile Read(string privateKey)
    {
        using var text = new MemoryStream(Encoding.UTF8.GetBytes(privateKey));
        return new(text);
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
