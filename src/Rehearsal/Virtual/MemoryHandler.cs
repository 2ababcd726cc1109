using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;

namespace Masterplan.Rehearsal.Virtual;

/// <summary>Sends requests over a <see cref="MemoryNetwork"/>, with the certificates and checks of the handler that it replaces.</summary>
internal sealed class MemoryHandler(VirtualProcess process, HttpMessageHandler? replaced = null) : HttpMessageHandler
{
    private readonly SslClientAuthenticationOptions? _tls = (replaced as SocketsHttpHandler)?.SslOptions;
    private X509Certificate2? _trusted;

    /// <summary>Finds the server in place of the request's address.</summary>
    public Func<CancellationToken, ValueTask<MemoryListener?>>? Connect { get; init; }

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        try
        {
            var body = request.Content is null ? [] : await request.Content.ReadAsByteArrayAsync(cancellationToken);
            await Task.Delay(MemoryNetwork.Latency, process.Clock, cancellationToken);
            var listener = await ConnectAsync(request.RequestUri!, cancellationToken);
            if (process.Network.Substitute(request) is { } substitute)
                return substitute;

            var exchange = new MemoryExchange(process, listener, request, body, _tls?.ClientCertificates?[0] as X509Certificate2);
            return await exchange.RunAsync(cancellationToken);
        }
        finally
        {
            await process.WhileAlive();
        }
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
            replaced?.Dispose();
        base.Dispose(disposing);
    }

    private async ValueTask<MemoryListener> ConnectAsync(Uri url, CancellationToken cancellationToken)
    {
        var address = MemoryNetwork.AddressOf(url);
        var listener = Connect is null ? process.Network.Find(address) : await Connect(cancellationToken);
        var isCut = process.Network.UnreachablePaths.Any(path => url.AbsolutePath.StartsWith(path, StringComparison.Ordinal));
        if (listener is null || isCut)
        {
            var refusal = new SocketException((int)SocketError.ConnectionRefused);
            throw new HttpRequestException(HttpRequestError.ConnectionError, $"{refusal.Message} ({address})", refusal);
        }

        if (listener.Certificate is { } certificate && !Trusts(certificate, url.Host))
        {
            throw new HttpRequestException(HttpRequestError.SecureConnectionError, "The SSL connection could not be established.",
                new AuthenticationException("The remote certificate was rejected."));
        }

        return listener;
    }

    /// <summary>No authority of this machine has signed a simulated server's certificate.</summary>
    private bool Trusts(X509Certificate2 certificate, string host)
    {
        if (ReferenceEquals(certificate, _trusted) && process.Clock.GetUtcNow() <= certificate.NotAfter)
            return true;
        var errors = SslPolicyErrors.RemoteCertificateChainErrors;
        if (!certificate.MatchesHostname(host))
            errors |= SslPolicyErrors.RemoteCertificateNameMismatch;
        _trusted = _tls?.RemoteCertificateValidationCallback?.Invoke(this, certificate, null, errors) == true ? certificate : null;
        return _trusted is not null;
    }
}
