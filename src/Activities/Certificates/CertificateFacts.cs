using System.Net;
using Org.BouncyCastle.Asn1;
using Org.BouncyCastle.Asn1.X509;
using Org.BouncyCastle.X509;

namespace Masterplan.Activities.Pki;

public sealed record CertificateFacts
{
    private readonly X509Certificate _certificate;

    private CertificateFacts(X509Certificate certificate) => _certificate = certificate;

    public DateTimeOffset NotAfter => new(_certificate.NotAfter.ToUniversalTime(), TimeSpan.Zero);

    public string CommonName => Value(_certificate.SubjectDN, X509Name.CN);

    public string Organization => Value(_certificate.SubjectDN, X509Name.O);

    public string Issuer => Value(_certificate.IssuerDN, X509Name.CN);

    public KeyPurposes Purposes
    {
        get
        {
            var usages = _certificate.GetExtendedKeyUsage() ?? [];
            return usages.Aggregate(KeyPurposes.None, (purposes, usage) => purposes | Purpose(usage));
        }
    }

    public IReadOnlyList<string> AlternativeNames
    {
        get
        {
            var entries = _certificate.GetSubjectAlternativeNames() ?? [];
            var names = entries.Select(entry => entry[1]?.ToString() ?? "");
            return [.. names.Select(Normal).Order(StringComparer.Ordinal)];
        }
    }

    public static CertificateFacts Read(string pem) => new(Pem.ReadCertificate(pem));

    public bool Says(CertificateProfile profile, string authority)
    {
        var names = profile.DnsNames.Concat(profile.Addresses).Select(Normal).Order(StringComparer.Ordinal);
        return CommonName == profile.CommonName
            && Organization == profile.Organization
            && Purposes == profile.Purposes
            && AlternativeNames.SequenceEqual(names, StringComparer.Ordinal)
            && _certificate.IssuerDN.Equivalent(Pem.ReadCertificate(authority).SubjectDN)
            && IsSignedBy(authority);
    }

    private bool IsSignedBy(string authority) =>
        _certificate.IsSignatureValid(Pem.ReadCertificate(authority).GetPublicKey());

    private static string Value(X509Name name, DerObjectIdentifier oid) =>
        name.GetValueList(oid) is { Count: > 0 } values ? values[0] : "";

    private static KeyPurposes Purpose(DerObjectIdentifier usage)
    {
        if (usage.Equals(KeyPurposeID.id_kp_serverAuth))
            return KeyPurposes.Server;

        if (usage.Equals(KeyPurposeID.id_kp_clientAuth))
            return KeyPurposes.Client;

        return KeyPurposes.None;
    }

    private static string Normal(string name) =>
        IPAddress.TryParse(name, out var address) ? address.ToString() : name;
}

[Flags]
public enum KeyPurposes
{
    None = 0,
    Client = 1,
    Server = 2,
    Both = Client | Server,
}
