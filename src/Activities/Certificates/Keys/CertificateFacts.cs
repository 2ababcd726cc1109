using System.Collections.Concurrent;
using System.Net;
using Org.BouncyCastle.Asn1;
using Org.BouncyCastle.Asn1.X509;
using Org.BouncyCastle.X509;

namespace Masterplan.Activities.Certificates.Keys;

internal sealed record CertificateFacts
{
    private const int MostVerdicts = 1000;

    /// <summary>
    /// Each plan and each bootstrap checks the same signatures, which takes a millisecond for each.
    /// </summary>
    private static readonly ConcurrentDictionary<(string Certificate, string Authority), bool> Verdicts =
        new();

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
            && IsIssuedBy(authority);
    }

    private bool IsIssuedBy(string authority)
    {
        if (Verdicts.Count > MostVerdicts)
            Verdicts.Clear();

        var encoded = Convert.ToBase64String(_certificate.GetEncoded());
        return Verdicts.GetOrAdd((encoded, authority), _ => IsSignedBy(Pem.ReadCertificate(authority)));
    }

    private bool IsSignedBy(X509Certificate authority) =>
        _certificate.IssuerDN.Equivalent(authority.SubjectDN)
        && _certificate.IsSignatureValid(authority.GetPublicKey());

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
internal enum KeyPurposes
{
    None = 0,
    Client = 1,
    Server = 2,
    Both = Client | Server,
}
