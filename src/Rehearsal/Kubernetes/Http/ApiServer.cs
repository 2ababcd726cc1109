using System.Security.Cryptography.X509Certificates;
using Masterplan.Rehearsal.Kubernetes.Access;
using Masterplan.Rehearsal.Kubernetes.Api;
using Masterplan.Rehearsal.Nodes.Processes;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.Extensions.Hosting;

namespace Masterplan.Rehearsal.Kubernetes.Http;

internal sealed class ApiServer(
    ApiCluster cluster, string machine, string version, X509Certificate2 certificate, Authenticator authenticator,
    bool authorizes, Func<bool> hasStorage)
{
    private bool _hasStarted = CanStart(cluster);

    public ApiCluster Cluster => cluster;

    public string Machine => machine;

    public string Version => version;

    /// <summary>The minor version whose behaviour it has.</summary>
    public Version Emulated { get; init; } = System.Version.Parse(version);

    public X509Certificate2 Certificate => certificate;

    public Authenticator Authenticator => authenticator;

    public ECDsa? TokenSigner { get; init; }

    public string Issuer { get; init; } = "https://kubernetes.default.svc.cluster.local";

    public CancellationToken Stopping { get; init; }

    /// <summary>A full etcd accepts only reads and deletions. The server stays ready.</summary>
    public Func<bool> IsStorageFull { get; init; } = () => false;

    /// <summary>Only its own machine reaches it, so no fault of the network strikes.</summary>
    internal bool IsPrivate { get; init; }

    internal AuditLog? Audit { get; init; }

    internal bool CallsWebhooks { get; init; } = true;

    /// <summary>Without the key of its Secrets, it serves everything else, but never gets ready.</summary>
    internal bool CanDecrypt { get; init; } = true;

    /// <summary>The fingerprints of the keys that it has now. The first one encrypts.</summary>
    internal Func<List<string>> SecretsKeys { get; init; } = () => [];

    internal int Minor => Emulated.Minor;

    /// <summary>Without etcd, nearly every request fails.</summary>
    public bool HasStorage => hasStorage();

    /// <summary>A starting server repairs the addresses of Services. Until that succeeds, it serves requests but is not ready.</summary>
    public bool HasStarted => _hasStarted = _hasStarted || !CallsWebhooks || CanStart(cluster);

    private static bool CanStart(ApiCluster cluster) =>
        AdmissionWebhooks.Failing(cluster, new("create", "networking.k8s.io", "ipaddresses", "", "", "")) is null;

    public bool Allows(UserInfo user, AccessRequest request) => !authorizes || cluster.Rbac.Allows(user, request);

    public (UserInfo? User, string? Fault) Handshake(string host, X509Certificate2Collection roots, X509Certificate2? client)
    {
        if (Trust.VerifyServer(certificate, roots, host, cluster.World.Now) is { } fault)
            return (null, fault);
        if (client is null)
            return (null, "Unauthorized");
        var user = authenticator.FromCertificate(client);
        return user is null ? (null, "Unauthorized") : (user, null);
    }
}

internal static class ApiListener
{
    public static async Task<WebApplication> OpenAsync(ApiServer server, string address, int port, CancellationToken cancellationToken)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseKestrelHttpsConfiguration();
        builder.Services.Configure<HostOptions>(o => o.ShutdownTimeout = TimeSpan.FromMilliseconds(300));
        builder.WebHost.ConfigureKestrel(k =>
        {
            k.AddServerHeader = false;
            k.Limits.MaxRequestBodySize = 16 << 20;
            k.Limits.MinRequestBodyDataRate = null;
            k.Listen(IPAddress.Parse(address), port, l => l.UseHttps(h =>
            {
                h.ServerCertificate = server.Certificate;
                h.ClientCertificateMode = ClientCertificateMode.AllowCertificate;
                h.ClientCertificateValidation = (_, _, _) => true;
            }));
        });
        var app = builder.Build();
        var handler = new RequestHandler(server);
        app.Run(handler.Handle);
        try
        {
            await app.StartAsync(cancellationToken);
            return app;
        }
        catch (IOException e)
        {
            await app.DisposeAsync();
            throw new RefusalException(
                $"Error: failed to create listener: failed to listen on {address}:{port}: listen tcp {address}:{port}: bind: {e.Message}");
        }
    }
}
