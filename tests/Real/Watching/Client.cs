using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;

namespace Masterplan.Real.Watching;

/// <summary>The addresses of a cluster: two elastic IPs, and three Services.</summary>
internal sealed record Addresses(string Ingress, string Api, string ApiService, string PageService, string DnsService);

/// <summary>Sends single requests, each on a new connection. A wrong answer is an exception.</summary>
internal sealed class Client(Addresses addresses, string kubeconfig)
{
    private const string Objects = "/api/v1/namespaces/witness/configmaps";

    private static readonly TimeSpan ResolverTimeout = TimeSpan.FromSeconds(5);

    private readonly SslStreamCertificateContext _certificate = SslStreamCertificateContext.Create(
        X509Certificate2.CreateFromPem(Field(kubeconfig, "client-certificate-data"), Field(kubeconfig, "client-key-data")),
        null,
        offline: true);

    private readonly X509Certificate2Collection _authorities = Certificates(Field(kubeconfig, "certificate-authority-data"));

    public Task SendAsync(Route route, Source source, CancellationToken token) => route switch
    {
        Route.Ingress => GetPageAsync(addresses.Ingress, source, token),
        Route.Service => GetPageAsync(addresses.PageService, source, token),
        Route.Dns => ResolveAsync(source, token),
        _ => CallAsync(source, new(HttpMethod.Get, ApiFor(source) + "/api/v1/namespaces/witness"), token),
    };

    public Task WriteAsync(string name, CancellationToken token)
    {
        var body = new JsonObject { ["metadata"] = new JsonObject { ["name"] = name } };
        var request = new HttpRequestMessage(HttpMethod.Post, ApiFor(Source.Outside) + Objects)
        {
            Content = new StringContent($"{body}", Encoding.UTF8, "application/json"),
        };
        return CallAsync(Source.Outside, request, token);
    }

    public async Task<IReadOnlySet<string>> ReadWritesAsync(CancellationToken token)
    {
        var list = JsonNode.Parse(await CallAsync(Source.Outside, new(HttpMethod.Get, ApiFor(Source.Outside) + Objects), token));
        return list!["items"]!.AsArray().Select(item => $"{item!["metadata"]!["name"]}").ToHashSet();
    }

    private static string Field(string kubeconfig, string name)
    {
        var line = kubeconfig.Split('\n').Single(line => line.Contains($"{name}:", StringComparison.Ordinal));
        return Encoding.ASCII.GetString(Convert.FromBase64String(line.Split(':')[1].Trim(' ', '"')));
    }

    private static X509Certificate2Collection Certificates(string pem)
    {
        var certificates = new X509Certificate2Collection();
        certificates.ImportFromPem(pem);
        return certificates;
    }

    private string ApiFor(Source source) =>
        source == Source.Outside ? $"https://{addresses.Api}:6443" : $"https://{addresses.ApiService}";

    private async Task GetPageAsync(string address, Source source, CancellationToken token)
    {
        var request = new HttpRequestMessage(HttpMethod.Get, $"http://{address}/") { Headers = { Host = "hello.example.org" } };
        var page = await CallAsync(source, request, token);
        if (page != "Hello")
            throw new InvalidDataException($"another page: {page}");
    }

    private async Task<string> CallAsync(Source source, HttpRequestMessage request, CancellationToken token)
    {
        var connections = 0;
        using var http = new HttpClient(new SocketsHttpHandler
        {
            UseProxy = false,
            SslOptions = new() { ClientCertificateContext = _certificate, CertificateChainPolicy = Trust() },
            ConnectCallback = async (context, cancellation) => ++connections > 1
                ? throw new IOException("the connection was closed without an answer")
                : new NetworkStream(await ConnectAsync(source, SocketType.Stream, context.DnsEndPoint, cancellation), ownsSocket: true),
        });

        using (request)
        using (var answer = await http.SendAsync(request, token))
        {
            var body = await answer.Content.ReadAsStringAsync(token);
            return answer.IsSuccessStatusCode ? body : throw new InvalidDataException($"status {(int)answer.StatusCode}: {body.Trim()}");
        }
    }

    private static async Task<Socket> ConnectAsync(Source source, SocketType type, DnsEndPoint target, CancellationToken token)
    {
        var socket = await source.OpenAsync(type);
        try
        {
            await socket.ConnectAsync(new IPEndPoint(IPAddress.Parse(target.Host), target.Port), token);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private X509ChainPolicy Trust()
    {
        var policy = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        policy.CustomTrustStore.AddRange(_authorities);
        return policy;
    }

    /// <summary>
    /// Nothing below DNS sends a lost datagram again, as TCP does for the other routes. So a query without any answer is sent
    /// once more, as a resolver does. A refusal or a wrong answer is final.
    /// </summary>
    private async Task ResolveAsync(Source source, CancellationToken token)
    {
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(token);
        patience.CancelAfter(ResolverTimeout);
        try
        {
            await QueryAsync(source, patience.Token);
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested)
        {
            await QueryAsync(source, token);
        }
    }

    /// <summary>Asks for the address of the page's Service. It is the end of the right answer (RFC 1035, section 4.1).</summary>
    private async Task QueryAsync(Source source, CancellationToken token)
    {
        byte[] header = [0, 1, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0];
        var name = "hello.default.svc.cluster.local.".Split('.').Select(label => $"{(char)label.Length}{label}");
        byte[] query = [.. header, .. Encoding.ASCII.GetBytes(string.Concat(name)), 0, 1, 0, 1];

        using var socket = await ConnectAsync(source, SocketType.Dgram, new(addresses.DnsService, 53), token);
        await socket.SendAsync(query, token);
        var answer = new byte[512];
        var length = await socket.ReceiveAsync(answer, token);
        if (!answer.AsSpan(0, length).EndsWith(IPAddress.Parse(addresses.PageService).GetAddressBytes()))
            throw new InvalidDataException($"no address, response code {answer[3] & 15}");
    }
}
