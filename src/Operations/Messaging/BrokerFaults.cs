using System.Net.Sockets;
using System.Security.Authentication;
using MassTransit;
using Masterplan.Operations.Setup;
using RabbitMQ.Client;
using RabbitMQ.Client.Exceptions;

namespace Masterplan.Operations.Messaging;

/// <summary>The bus only says that it is not started. Its endpoint learns the reason.</summary>
internal sealed class BrokerFaults : IReceiveEndpointObserver
{
    public const string NoAnswer = "The broker does not answer. "
        + $"Check that it runs, and check the scheme, the port and the client's certificate in {BrokerAddress.Setting}.";

    private const ushort AccessRefused = 403;
    private const ushort NotAllowed = 530;

    private volatile string? _last;
    private volatile string? _ofCertificate;

    /// <summary>Null unless the last attempt has failed with a reason.</summary>
    public string? Last => _last;

    /// <summary>
    /// Precedes each of MassTransit's connections. After a refused login it would give up for good, and after silence it reports nothing.
    /// </summary>
    public async Task TryConnectionAsync(ConnectionFactory factory)
    {
        try
        {
            await using var connection = await factory.CreateConnectionAsync();
            await connection.AbortAsync();
        }
        catch (Exception exception)
        {
            throw new TrialException(Describe(exception));
        }
    }

    /// <summary>The handshake's exception does not have the reason.</summary>
    public bool Accepts(string? faultOfCertificate)
    {
        _ofCertificate = faultOfCertificate;
        return faultOfCertificate is null;
    }

    public Task Faulted(ReceiveEndpointFaulted faulted)
    {
        _last = Describe(faulted.Exception);
        return Task.CompletedTask;
    }

    public Task Ready(ReceiveEndpointReady ready)
    {
        _last = null;
        return Task.CompletedTask;
    }

    public Task Stopping(ReceiveEndpointStopping stopping) => Task.CompletedTask;

    public Task Completed(ReceiveEndpointCompleted completed) => Task.CompletedTask;

    /// <summary>The messages of the exceptions contain the address, so only the broker's and the system's own words are repeated.</summary>
    public string Describe(Exception? error)
    {
        var causes = CausesOf(error).ToList();
        if (causes.OfType<TrialException>().FirstOrDefault() is { } trial)
            return trial.Message;

        var reply = causes.OfType<OperationInterruptedException>().LastOrDefault()?.ShutdownReason;
        if (causes.OfType<AuthenticationFailureException>().Any())
            return $"The broker refuses the login. Check the user in {BrokerAddress.Setting}, and its password.";
        if (reply is { ReplyCode: NotAllowed })
            return $"The broker refuses the connection: {reply.ReplyText}. Check the virtual host in {BrokerAddress.Setting}.";
        if (reply is { ReplyCode: AccessRefused })
            return "The broker's user lacks permissions. It must configure, write and read all names in its virtual host.";
        if (causes.OfType<AuthenticationException>().Any() && _ofCertificate is { } fault)
            return $"The broker's certificate is rejected, because {fault}.";

        var code = causes.OfType<SocketException>().FirstOrDefault()?.SocketErrorCode;
        return code is null or SocketError.OperationAborted or SocketError.ConnectionReset or SocketError.Shutdown
            ? NoAnswer
            : $"The broker is away: {new SocketException((int)code).Message}.";
    }

    private static IEnumerable<Exception> CausesOf(Exception? error)
    {
        for (; error is not null; error = error.InnerException)
            yield return error;
    }

    private sealed class TrialException(string message) : Exception(message);
}
