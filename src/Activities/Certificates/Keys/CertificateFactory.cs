using System.Collections.Concurrent;
using System.Net;
using Org.BouncyCastle.Asn1;
using Org.BouncyCastle.Asn1.X509;
using Org.BouncyCastle.Asn1.X9;
using Org.BouncyCastle.Crypto;
using Org.BouncyCastle.Math;
using Org.BouncyCastle.Security;
using Org.BouncyCastle.X509;
using Org.BouncyCastle.X509.Extension;

namespace Masterplan.Activities.Certificates.Keys;

/// <summary>Algorithms and lifetimes are kubeadm's.</summary>
internal sealed class CertificateFactory(TimeProvider clock)
{
    public static readonly TimeSpan AuthorityLifetime = TimeSpan.FromDays(3650);
    public static readonly TimeSpan LeafLifetime = TimeSpan.FromDays(365);
    private static readonly TimeSpan Backdating = TimeSpan.FromMinutes(5);
    private readonly SecureRandom _random = new();

    /// <summary>Importing an authority's key takes longer than signing with it.</summary>
    private readonly ConcurrentDictionary<IssuedCertificate, (X509Certificate, ECDsa)> _authorities = new();

    public IssuedCertificate CreateAuthority(string commonName)
    {
        var keys = CreateKeys();
        var name = Name(commonName, "");
        var generator = Begin(name, name, keys.Public, keys.Public, AuthorityLifetime);

        var usage = new KeyUsage(KeyUsage.DigitalSignature | KeyUsage.KeyCertSign | KeyUsage.CrlSign);
        generator.AddExtension(
            X509Extensions.BasicConstraints, critical: true, new BasicConstraints(cA: true));
        generator.AddExtension(X509Extensions.KeyUsage, critical: true, usage);

        using var signingKey = Pem.ReadKey(keys.Private);
        return Finish(generator, keys.Private, signingKey);
    }

    public IssuedCertificate CreateLeaf(
        CertificateProfile profile, IssuedCertificate authority, TimeSpan? lifetime = null)
    {
        var (issuer, signingKey) = _authorities.GetOrAdd(authority, Import);
        var keys = CreateKeys();
        var subject = Name(profile.CommonName, profile.Organization);
        var generator = Begin(
            issuer.SubjectDN, subject, keys.Public, issuer.SubjectPublicKeyInfo, lifetime ?? LeafLifetime);

        var purposes = new ExtendedKeyUsage([.. Usages(profile.Purposes)]);
        generator.AddExtension(
            X509Extensions.BasicConstraints, critical: true, new BasicConstraints(cA: false));
        generator.AddExtension(
            X509Extensions.KeyUsage, critical: true, new KeyUsage(KeyUsage.DigitalSignature));
        generator.AddExtension(X509Extensions.ExtendedKeyUsage, critical: false, purposes);
        if (profile.DnsNames.Count + profile.Addresses.Count > 0)
            generator.AddExtension(
                X509Extensions.SubjectAlternativeName, critical: false, AlternativeNames(profile));

        return Finish(generator, keys.Private, signingKey);
    }

    public TimeSpan Left(CertificateFacts facts) => facts.NotAfter - clock.GetUtcNow();

    /// <summary>For a leaf with the usual lifetime. A certificate's times are whole seconds.</summary>
    internal static bool IsIssuedSince(CertificateFacts facts, DateTimeOffset time) =>
        facts.NotAfter - LeafLifetime + Backdating > time.AddSeconds(-1);

    public static KeyPair CreateKeyPair()
    {
        var keys = CreateKeys();
        return new(Pem.Write("PUBLIC KEY", keys.Public.GetDerEncoded()), keys.Private);
    }

    private static (X509Certificate, ECDsa) Import(IssuedCertificate authority) =>
        (Pem.ReadCertificate(authority.Certificate), Pem.ReadKey(authority.PrivateKey));

    private X509V3CertificateGenerator Begin(
        X509Name issuer,
        X509Name subject,
        SubjectPublicKeyInfo key,
        SubjectPublicKeyInfo issuerKey,
        TimeSpan lifetime)
    {
        var now = clock.GetUtcNow().UtcDateTime;
        var generator = new X509V3CertificateGenerator();
        generator.SetSerialNumber(new BigInteger(127, _random).SetBit(126));
        generator.SetIssuerDN(issuer);
        generator.SetSubjectDN(subject);
        generator.SetNotBefore(now - Backdating);
        generator.SetNotAfter(now - Backdating + lifetime);
        generator.SetSubjectPublicKeyInfo(key);

        var keyId = X509ExtensionUtilities.CreateSubjectKeyIdentifier(key);
        var issuerKeyId = X509ExtensionUtilities.CreateAuthorityKeyIdentifier(issuerKey);
        generator.AddExtension(X509Extensions.SubjectKeyIdentifier, critical: false, keyId);
        generator.AddExtension(X509Extensions.AuthorityKeyIdentifier, critical: false, issuerKeyId);
        return generator;
    }

    private static IssuedCertificate Finish(
        X509V3CertificateGenerator generator, string key, ECDsa signingKey)
    {
        using var signer = new Signer(signingKey);
        var certificate = generator.Generate(signer);
        return new(Pem.Write("CERTIFICATE", certificate.GetEncoded()), key);
    }

    /// <summary>The system's library creates keys faster than BouncyCastle.</summary>
    private static (SubjectPublicKeyInfo Public, string Private) CreateKeys()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var publicKey = SubjectPublicKeyInfo.GetInstance(key.ExportSubjectPublicKeyInfo());
        var privateKey = Pem.Write("PRIVATE KEY", key.ExportPkcs8PrivateKey());
        return (publicKey, privateKey);
    }

    private static X509Name Name(string commonName, string organization)
    {
        if (organization.Length == 0)
            return new X509Name([X509Name.CN], [commonName]);

        return new X509Name([X509Name.O, X509Name.CN], [organization, commonName]);
    }

    private static IEnumerable<KeyPurposeID> Usages(KeyPurposes purposes)
    {
        if (purposes.HasFlag(KeyPurposes.Server))
            yield return KeyPurposeID.id_kp_serverAuth;
        if (purposes.HasFlag(KeyPurposes.Client))
            yield return KeyPurposeID.id_kp_clientAuth;
    }

    private static GeneralNames AlternativeNames(CertificateProfile profile) => new(
    [
        .. profile.DnsNames.Select(name => new GeneralName(GeneralName.DnsName, name)),
        .. profile.Addresses.Select(AddressName),
    ]);

    private static GeneralName AddressName(string address)
    {
        var bytes = IPAddress.Parse(address).GetAddressBytes();
        return new GeneralName(GeneralName.IPAddress, new DerOctetString(bytes));
    }

    /// <summary>The system's library also signs faster.</summary>
    private sealed class Signer(ECDsa key) : MemoryStream, ISignatureFactory, IStreamCalculator<IBlockResult>
    {
        public object AlgorithmDetails => new AlgorithmIdentifier(X9ObjectIdentifiers.ECDsaWithSha256);

        public Stream Stream => this;

        public IStreamCalculator<IBlockResult> CreateCalculator() => this;

        public IBlockResult GetResult()
        {
            lock (key)
            {
                var signature = key.SignData(
                    ToArray(), HashAlgorithmName.SHA256, DSASignatureFormat.Rfc3279DerSequence);
                return new SimpleBlockResult(signature);
            }
        }
    }
}

/// <summary>Both are PEM; the key is PKCS#8.</summary>
internal sealed record IssuedCertificate(string Certificate, string PrivateKey)
{
    /// <summary>Keeps the key out of logs.</summary>
    public override string ToString() => "a certificate and its key";
}

internal sealed record KeyPair(string PublicKey, string PrivateKey)
{
    public override string ToString() => "a key pair";
}
