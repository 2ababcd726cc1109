using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Masterplan.Host.Tests.Operations.Messaging;

/// <summary>A private authority, and one certificate for localhost that the broker and its client both use.</summary>
internal sealed class BrokerCertificates : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("broker-tls-");

    public BrokerCertificates()
    {
        var now = TimeProvider.System.GetUtcNow();
        using ECDsa rootKey = ECDsa.Create(ECCurve.NamedCurves.nistP256), key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var root = new CertificateRequest("CN=private", rootKey, HashAlgorithmName.SHA256);
        root.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority());
        using var authority = root.CreateSelfSigned(now.AddDays(-1), now.AddDays(2));

        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName("localhost");
        var request = new CertificateRequest("CN=localhost", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(names.Build());
        using var leaf = request.Create(authority, now.AddHours(-1), now.AddDays(1), [1]);

        File.WriteAllText(Authority, authority.ExportCertificatePem());
        File.WriteAllText(Certificate, leaf.ExportCertificatePem());
        File.WriteAllText(Key, key.ExportPkcs8PrivateKeyPem());
        _folder.UnixFileMode |= UnixFileMode.OtherExecute;
    }

    public string Authority => Path.Combine(_folder.FullName, "ca.pem");

    public string Certificate => Path.Combine(_folder.FullName, "certificate.pem");

    public string Key => Path.Combine(_folder.FullName, "key.pem");

    public string Configuration(int port) => $"""
        listeners.ssl.default = 127.0.0.1:{port}
        ssl_options.cacertfile = {Authority}
        ssl_options.certfile = {Certificate}
        ssl_options.keyfile = {Key}
        ssl_options.verify = verify_peer
        ssl_options.fail_if_no_peer_cert = true
        """;

    public void Dispose() => _folder.Delete(recursive: true);
}
