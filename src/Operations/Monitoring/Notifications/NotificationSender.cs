using System.Net.Sockets;
using Masterplan.Activities.Health.Notifications;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Activities.Http;

namespace Masterplan.Operations.Monitoring.Notifications;

/// <summary>Sends to all kinds of channels. Only admins configure them, so they may have private addresses.</summary>
internal sealed class NotificationSender(TimeProvider clock) : INotificationSender, IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);
    private static readonly OutboundConnections Connections = new(allowsPrivate: true);

    private readonly Lazy<HttpClient> _http = new(() =>
    {
        var handler = Connections.CreateHandler();
        // Some redirects turn a POST into a GET, which would count as a success.
        handler.AllowAutoRedirect = false;
        // Traces would contain the address.
        handler.ActivityHeadersPropagator = null;
        return new(Surroundings.Current.Transport(handler));
    });

    public async Task SendAsync(NotificationChannel channel, Notice notice, CancellationToken cancellationToken)
    {
        var refusal = await TryAsync(Send, cancellationToken);
        if (refusal is not null)
            throw new NotificationException($"The channel '{channel.Name}' did not take the message: {refusal}.");

        Task<string?> Send(CancellationToken token) => channel.Kind == NotificationChannel.Mail
            ? MailNotice.SendAsync(channel, notice, Connections, token)
            : PostAsync(channel, notice, token);
    }

    /// <summary>Sends a GET request. Returns why it has failed, without the address, or null.</summary>
    public async Task<string?> CallAsync(Uri url, CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, url);
        return await TryAsync(token => ExchangeAsync(request, token), cancellationToken);
    }

    public void Dispose()
    {
        if (_http.IsValueCreated)
            _http.Value.Dispose();
    }

    /// <summary>The messages of these exceptions name the host, which is part of a secret.</summary>
    private static string? Cause(Exception exception) => exception switch
    {
        OperationCanceledException or TimeoutException => $"no answer came within {Patience.TotalSeconds:0} s",
        ForbiddenAddressException => "its address is link-local, and cloud metadata services expose credentials there",
        SocketException socket => $"the connection failed ({socket.SocketErrorCode})",
        HttpRequestException { InnerException: ForbiddenAddressException or SocketException } => Cause(exception.InnerException),
        HttpRequestException request => $"the request failed ({request.HttpRequestError})",
        IOException => "the connection was lost",
        _ => null,
    };

    private async Task<string?> TryAsync(Func<CancellationToken, Task<string?>> send, CancellationToken cancellationToken)
    {
        using var late = new CancellationTokenSource(Patience, clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
        try
        {
            return await send(either.Token);
        }
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested && Cause(exception) is { } cause)
        {
            return cause;
        }
    }

    private async Task<string?> PostAsync(NotificationChannel channel, Notice notice, CancellationToken cancellationToken)
    {
        var url = new Uri(channel.Address);
        using var request = channel.Kind == NotificationChannel.Slack
            ? WebNotice.ForSlack(url, notice)
            : WebNotice.Signed(url, notice, channel.SigningKey!, clock.GetUtcNow());
        return await ExchangeAsync(request, cancellationToken);
    }

    private async Task<string?> ExchangeAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        Connections.Check(request.RequestUri!);
        using var answer = await _http.Value.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellationToken);
        return answer.IsSuccessStatusCode ? null : $"it answered {(int)answer.StatusCode} instead of 2xx";
    }
}
