using System.Buffers;
using System.Collections.Concurrent;
using System.Net;
using Masterplan.Services;
using MimeKit;
using SmtpServer;
using SmtpServer.Authentication;
using SmtpServer.Protocol;
using SmtpServer.Storage;

namespace Masterplan.Host.Tests.Operations.Monitoring.Notifications;

/// <summary>An SMTP server on loopback that wants a login.</summary>
internal sealed class MailServer : MessageStore, IAsyncDisposable
{
    public const string Password = "p@ss word/1";

    private readonly CancellationTokenSource _stop = new();
    private readonly Task _serving;

    public MailServer()
    {
        var options = new SmtpServerOptionsBuilder().ServerName("localhost")
            .Endpoint(endpoint => endpoint.Endpoint(new(IPAddress.Loopback, Port)).AuthenticationRequired().AllowUnsecureAuthentication())
            .Build();
        var services = new SmtpServer.ComponentModel.ServiceProvider();
        services.Add(this);
        services.Add(new DelegatingUserAuthenticator((user, password) => user == "ops" && password == Password));
        _serving = new SmtpServer.SmtpServer(options, services).StartAsync(_stop.Token);
    }

    public int Port { get; } = ServerProcess.FreePort();

    public ConcurrentQueue<MimeMessage> Received { get; } = new();

    public string AddressWith(string password) => $"smtp://ops:{Uri.EscapeDataString(password)}@127.0.0.1:{Port}";

    public override async Task<SmtpResponse> SaveAsync(
        ISessionContext context, IMessageTransaction transaction, ReadOnlySequence<byte> buffer, CancellationToken cancellationToken)
    {
        using var content = new MemoryStream(buffer.ToArray());
        Received.Enqueue(await MimeMessage.LoadAsync(content, cancellationToken));
        return SmtpResponse.Ok;
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _serving.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stop.Dispose();
    }
}
