using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Masterplan.Activities.Certificates;
using Masterplan.Activities.Certificates.Keys;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Operations.Clusters.Autoscaling;
using Masterplan.Operations.Setup;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;

namespace Masterplan.Server.Autoscaler;

/// <summary>Serves the clusters' autoscalers on a port of its own, where nothing else answers.</summary>
internal sealed class AutoscalerServer(HostSetup setup, AutoscaledPools pools, AutoscalerTrust trust, ILoggerFactory logs) : IHostedService
{
    private WebApplication? _app;

    public static void AddTo(IServiceCollection services) =>
        services.AddSingleton<AutoscaledPools>().AddSingleton<AutoscalerTrust>().AddHostedService<AutoscalerServer>();

    public Task StartAsync(CancellationToken cancellationToken)
    {
        var ofHost = ExecutionContext.Capture()!;
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.ListenAnyIP(setup.AutoscalerPort!.Value, listen =>
        {
            listen.Protocols = HttpProtocols.Http2;
            // Kestrel starts each connection without the host's surroundings, whose clock decides whether a certificate is valid.
            listen.Use(next => connection =>
            {
                ExecutionContext.Restore(ofHost);
                return next(connection);
            });
            listen.UseHttps(
                new TlsHandshakeCallbackOptions { OnConnection = connection => trust.AuthenticateAsync(connection.CancellationToken) });
        }));
        builder.Services.AddRouting().AddSingleton(logs).AddSingleton(pools).AddGrpc();
        _app = builder.Build();
        _app.MapGrpcService<CloudProviderService>();
        return _app.StartAsync(cancellationToken);
    }

    public async Task StopAsync(CancellationToken cancellationToken)
    {
        if (_app is null)
            return;
        await _app.StopAsync(cancellationToken);
        await _app.DisposeAsync();
    }
}

/// <summary>Masterplan's server has one certificate for all clusters. A cluster's autoscaler has one of its cluster's authority.</summary>
internal sealed class AutoscalerTrust(ClusterRegistry registry, ClusterSecrets secrets, CertificateFactory factory)
{
    private static readonly TimeSpan Renewal = IssueCertificate.UsualRenewBefore;

    private Served? _served;

    public async ValueTask<SslServerAuthenticationOptions> AuthenticateAsync(CancellationToken cancellationToken)
    {
        var served = new List<Client>();
        foreach (var cluster in await registry.ListAsync(cancellationToken))
        {
            try
            {
                if (await registry.PlanAsync(cluster.Name, cancellationToken) is { Spec.AddOns.Autoscaler: { Length: > 0 } address })
                    served.Add(new(cluster.Name, new Uri($"https://{address}").Host));
            }
            catch (Exception exception) when (ClusterFaults.IsOfOneCluster(exception, cancellationToken))
            {
                // The cluster's status reports it.
            }
        }

        var hosts = served.Select(client => client.Host).Distinct().Order(StringComparer.Ordinal);
        return new()
        {
            ServerCertificate = Serve([.. hosts]),
            ClientCertificateRequired = true,
            CertificateChainPolicy = CertificateTrust.Offline,
            ApplicationProtocols = [SslApplicationProtocol.Http2],
            RemoteCertificateValidationCallback = (_, presented, _, _) =>
                presented is not null && served.Exists(client => IsOf(client.Cluster, presented)),
        };
    }

    /// <summary>The name comes first, so that no other cluster's secret is read.</summary>
    private bool IsOf(string cluster, X509Certificate presented)
    {
        using var certificate = new X509Certificate2(presented);
        if (certificate.GetNameInfo(X509NameType.SimpleName, forIssuer: false) != CertificateProfiles.AutoscalerOf(cluster))
            return false;
        return CertificateTrust.Read(secrets.Trusted(cluster)).Any(authority => CertificateTrust.IsOf(authority, certificate));
    }

    /// <summary>The certificate has the names by which pods reach the server, as the clusters' specs list them.</summary>
    private X509Certificate2 Serve(IReadOnlyList<string> hosts)
    {
        var key = string.Join(' ', hosts);
        if (_served is not { } served || served.Hosts != key
            || factory.Left(CertificateFacts.Read(served.Certificate.Certificate)) < Renewal)
        {
            var addresses = hosts.Where(host => IPAddress.TryParse(host, out _)).ToList();
            var profile = new CertificateProfile("", default, "masterplan", "", KeyPurposes.Server,
                [.. hosts.Except(addresses)], addresses);
            _served = served = new(key, factory.CreateLeaf(profile, secrets.ServerAuthority()));
        }

        return X509Certificate2.CreateFromPem(served.Certificate.Certificate, served.Certificate.PrivateKey);
    }

    private sealed record Client(string Cluster, string Host);

    private sealed record Served(string Hosts, IssuedCertificate Certificate);
}
