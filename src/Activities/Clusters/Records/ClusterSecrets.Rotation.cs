using Masterplan.Activities.Certificates.Keys;

namespace Masterplan.Activities.Clusters.Records;

internal sealed partial class ClusterSecrets
{
    private const string Rotation = "authorities/rotation";

    /// <summary>
    /// An audit log names a certificate only by its hash.
    /// These were issued by the new CA of an open rotation.
    /// </summary>
    private const string Issued = "authorities/issued";

    internal static string RotationOf(string cluster) => NameOf(cluster, Rotation);

    internal KeyRotation? FindRotation(string cluster) => Find<KeyRotation>(cluster, Rotation);

    /// <summary>
    /// Safe to repeat. Old and new keys are trusted alike while the current ones are replaced.
    /// </summary>
    internal void SaveRotation(string cluster, KeyRotation rotation)
    {
        Save(cluster, Rotation, rotation);
        if (!rotation.IsOpen)
            store.DeleteAll(NameOf(cluster, Issued));
        if (rotation.Stage < RotationStage.Issue)
            return;

        foreach (var (name, authority) in rotation.New.Authorities)
            Save(cluster, AuthorityOf(name), authority);
        if (rotation.New.Signer is { } signer)
            Save(cluster, Signer, signer);
        Save(cluster, ServiceAccount, rotation.New.ServiceAccount);
        Save(cluster, Ssh, rotation.New.Ssh);
    }

    internal static string CommonNameOf(CertificateAuthorityName name) => CommonNames[name];

    internal RootKeys CurrentKeys(string cluster) => new(
        CommonNames.Keys.ToDictionary(name => name, name => Authority(cluster, name)),
        Find<IssuedCertificate>(cluster, Signer),
        ServiceAccountKeys(cluster),
        SshKey(cluster));

    /// <summary>Stores nothing.</summary>
    internal KeyRotation NewRotation(string cluster)
    {
        var old = CurrentKeys(cluster);
        var next = new RootKeys(
            CommonNames.ToDictionary(name => name.Key, name => factory.CreateAuthority(name.Value)),
            old.Signer is null ? null : factory.CreateAuthority("signer-ca"),
            CertificateFactory.CreateKeyPair(),
            Clusters.Records.SshKey.Create($"masterplan@{cluster}"));
        return new(old, next, new Dictionary<RotationStage, DateTimeOffset>());
    }

    /// <summary>The certificates in PEM: one, or two during a rotation.</summary>
    internal string Trusted(
        string cluster, CertificateAuthorityName name = CertificateAuthorityName.Kubernetes) =>
        FindRotation(cluster)?.Bundle(keys => keys.Authorities[name].Certificate)
        ?? Authority(cluster, name).Certificate;

    /// <summary>All authorities are created together. Null for a cluster that has none yet.</summary>
    internal DateTimeOffset? AuthoritiesExpire(string cluster)
    {
        const CertificateAuthorityName Name = CertificateAuthorityName.Kubernetes;
        var oldest = FindRotation(cluster) is { IsOpen: true } open
            ? open.Old.Authorities[Name]
            : Find<IssuedCertificate>(cluster, AuthorityOf(Name));
        return oldest is null ? null : CertificateFacts.Read(oldest.Certificate).NotAfter;
    }

    internal Issuer IssuerOf(string cluster) => new(this, factory, cluster);

    internal void NoteIssued(string cluster, string sha256) => Save(cluster, $"{Issued}/{sha256}", true);

    internal HashSet<string> IssuedSinceRotation(string cluster) =>
        [.. store.List(NameOf(cluster, Issued)).Select(name => name.Split('/')[^1])];
}

/// <summary>Issues a cluster's certificates from the authorities of the moment.</summary>
internal sealed class Issuer(ClusterSecrets secrets, CertificateFactory factory, string cluster)
{
    private readonly KeyRotation? _rotation = secrets.FindRotation(cluster);

    public IssuedCertificate AuthorityOf(CertificateProfile profile) =>
        _rotation?.OldIssuerOf(profile) ?? secrets.Authority(cluster, profile.Authority);

    public IssuedCertificate Issue(CertificateProfile profile, TimeSpan? lifetime = null)
    {
        var authority = AuthorityOf(profile);
        var issued = factory.CreateLeaf(profile, authority, lifetime);
        if (_rotation is { IsOpen: true }
            && authority == _rotation.New.Authorities[CertificateAuthorityName.Kubernetes])
        {
            var hash = SHA256.HashData(Pem.ReadCertificate(issued.Certificate).GetEncoded());
            secrets.NoteIssued(cluster, Convert.ToHexStringLower(hash));
        }

        return issued;
    }
}
