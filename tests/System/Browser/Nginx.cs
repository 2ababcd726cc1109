using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Masterplan.Host.Tests;
using Masterplan.Services;
using Masterplan.Tests.Support;

namespace Masterplan.Browser;

/// <summary>Debian's nginx on loopback, before a server.</summary>
internal sealed class Nginx : IAsyncDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly int _port = ServerProcess.FreePort();
    private ServerProcess? _process;
    private string? _thumbprint;

    public Uri Address => new($"{(_thumbprint is null ? "http" : "https")}://127.0.0.1:{_port}");

    /// <summary>Runs the text of the manual. Only its addresses and the folder of its certificate are replaced.</summary>
    public static Task<Nginx> OfManualAsync(Uri server)
    {
        var nginx = new Nginx();
        nginx.WriteCertificate();
        var manual = File.ReadAllText(Repository.PathOf("docs", "server.md")).Split("```nginx\n")[1].Split("```")[0];
        (string Old, string New)[] changes =
            [("listen 443", $"listen 127.0.0.1:{nginx._port}"), ("127.0.0.1:5080", server.Authority), ("/etc/ssl", nginx._folder.Path)];
        foreach (var (old, own) in changes)
        {
            manual.ShouldContain(old);
            manual = manual.Replace(old, own, StringComparison.Ordinal);
        }

        return nginx.StartAsync(manual);
    }

    /// <summary>Has every default: 60 seconds, HTTP/1.0, buffering and no WebSockets.</summary>
    public static Task<Nginx> PlainAsync(Uri server)
    {
        var nginx = new Nginx();
        return nginx.StartAsync($$"""
            server {
                listen 127.0.0.1:{{nginx._port}};
                location / {
                    proxy_pass http://{{server.Authority}};
                    proxy_set_header Host $http_host;
                    proxy_set_header X-Forwarded-For $remote_addr;
                    proxy_set_header X-Forwarded-Proto $scheme;
                }
            }
            """);
    }

    public string Errors => File.ReadAllText(Path.Combine(_folder.Path, "error.log"));

    public HttpClient Client(string token)
    {
        var handler = new HttpClientHandler
        {
            AllowAutoRedirect = false,
            ServerCertificateCustomValidationCallback = (_, certificate, _, _) => certificate?.Thumbprint == _thumbprint,
        };
        return new(handler) { BaseAddress = Address, Timeout = TimeSpan.FromMinutes(10), DefaultRequestHeaders = { Authorization = new("Bearer", token) } };
    }

    public async ValueTask DisposeAsync()
    {
        await _process!.DisposeAsync();
        _folder.Dispose();
    }

    private async Task<Nginx> StartAsync(string site)
    {
        var (folder, token) = (_folder.Path, TestContext.Current.CancellationToken);
        string[] kinds = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"];
        var places = string.Concat(kinds.Select(kind => $"{kind}_temp_path {folder}/{kind}; "));
        await File.WriteAllTextAsync($"{folder}/nginx.conf", $$"""
            daemon off; master_process off; user {{Environment.UserName}}; pid {{folder}}/pid; error_log {{folder}}/error.log;
            events {}
            http {
                access_log off; {{places}}
                {{site}}
            }
            """, token);
        _process = ServerProcess.Start(["/usr/sbin/nginx", "-e", $"{folder}/error.log", "-c", $"{folder}/nginx.conf"], "TERM");
        await _process.UntilListeningAsync(_port, token);
        return this;
    }

    private void WriteCertificate()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var now = TimeProvider.System.GetUtcNow();
        using var certificate = new CertificateRequest("CN=127.0.0.1", key, HashAlgorithmName.SHA256).CreateSelfSigned(now.AddDays(-1), now.AddDays(1));
        File.WriteAllText(Path.Combine(_folder.Path, "masterplan.crt"), certificate.ExportCertificatePem());
        File.WriteAllText(Path.Combine(_folder.Path, "masterplan.key"), key.ExportPkcs8PrivateKeyPem());
        _thumbprint = certificate.Thumbprint;
    }
}
