using MailKit;
using MailKit.Net.Smtp;
using MailKit.Security;
using Masterplan.Activities.Health.Notifications;
using Masterplan.Runtime.Activities.Http;
using MimeKit;

namespace Masterplan.Operations.Monitoring.Notifications;

internal static class MailNotice
{
    /// <summary>Returns why the server refused, or null. A failed connection throws.</summary>
    public static async Task<string?> SendAsync(
        NotificationChannel channel, Notice notice, OutboundConnections connections, CancellationToken cancellationToken)
    {
        var server = new Uri(channel.Address);
        var port = server.Port > 0 ? server.Port : DefaultPort(server);
        await using var connection = await connections.ConnectAsync(server.IdnHost, port, cancellationToken);
        using var message = Compose(channel, notice);
        // A host behind a firewall cannot reach the revocation lists, and would send no mail.
        using var client = new SmtpClient { CheckCertificateRevocation = false };
        try
        {
            await client.ConnectAsync(connection, server.IdnHost, port, Security(server), cancellationToken);
            if (server.UserInfo.Split(':', 2) is [var user, var password])
                await client.AuthenticateAsync(Uri.UnescapeDataString(user), Uri.UnescapeDataString(password), cancellationToken);
            await client.SendAsync(message, cancellationToken);
        }
        catch (Exception exception) when (Refusal(exception) is { } refusal)
        {
            return refusal;
        }

        await client.DisconnectAsync(quit: true, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return null;
    }

    private static int DefaultPort(Uri server) => server switch
    {
        { Scheme: "smtps" } => 465,
        { UserInfo: "" } => 25,
        _ => 587,
    };

    private static SecureSocketOptions Security(Uri server)
    {
        if (server.Scheme == "smtps")
            return SecureSocketOptions.SslOnConnect;
        return server.IsLoopback || server.Query == "?tls=none" ? SecureSocketOptions.None : SecureSocketOptions.StartTls;
    }

    /// <summary>The server's own words are left out, because they may repeat its address or the user.</summary>
    private static string? Refusal(Exception exception) => exception switch
    {
        SslHandshakeException => "the server's certificate is not trusted, or the port does not speak this kind of TLS",
        AuthenticationException or ServiceNotAuthenticatedException => "the server refused the login, or wants one",
        SmtpCommandException refused => $"the server answered {(int)refused.StatusCode} ({refused.ErrorCode})",
        NotSupportedException => "the server does not offer STARTTLS, or no login",
        ProtocolException => "the server does not speak SMTP",
        _ => null,
    };

    /// <summary>The message that resolves a problem is a reply to the one that reported it.</summary>
    private static MimeMessage Compose(NotificationChannel channel, Notice notice)
    {
        var message = new MimeMessage
        {
            Subject = $"[Masterplan] {NoticeLine.Title(notice)}",
            Date = notice.At,
            MessageId = $"{notice.Id}@masterplan.invalid",
            Body = new TextPart("plain") { Text = notice.Message.Length > 0 ? notice.Message : notice.Subject },
        };
        if (notice.Kind == NoticeKind.Resolved)
            message.InReplyTo = $"{notice.Id[..notice.Id.LastIndexOf('-')]}@masterplan.invalid";
        message.Headers.Add("Auto-Submitted", "auto-generated");
        message.From.Add(new MailboxAddress("Masterplan", channel.From!));
        message.To.AddRange(channel.To.Select(recipient => new MailboxAddress("", recipient)));
        return message;
    }
}
