using Masterplan.Activities.Certificates.Keys;

namespace Masterplan.Activities.Clusters.Records;

/// <summary>Nodes at neighbouring stages work together. The numbers are stored.</summary>
internal enum RotationStage
{
    /// <summary>Everybody trusts the old keys and the new ones.</summary>
    Trust = 1,

    /// <summary>
    /// Clients, tokens and etcd use the new keys.
    /// Old kubeconfigs and running pods still recognise the servers.
    /// </summary>
    Issue = 2,

    /// <summary>API servers, kubelets and add-ons serve with certificates of the new CA.</summary>
    Serve = 3,

    /// <summary>Nobody trusts the old keys.</summary>
    Drop = 4,
    Done = 5,
}

/// <summary>
/// The keys from which a cluster's credentials derive. The signer is null if the cluster signs no requests.
/// </summary>
internal sealed record RootKeys(
    IReadOnlyDictionary<CertificateAuthorityName, IssuedCertificate> Authorities,
    IssuedCertificate? Signer,
    KeyPair ServiceAccount,
    SshKey Ssh);

/// <summary>
/// A cluster's last rotation.
/// It is one secret, so a stage and its keys are stored together, and reach the bucket.
/// </summary>
internal sealed record KeyRotation(
    RootKeys Old, RootKeys New, IReadOnlyDictionary<RotationStage, DateTimeOffset> Began)
{
    /// <summary>When every node had the stage Issue. From then on, only others use old credentials.</summary>
    public DateTimeOffset? IssuedAt { get; init; }

    /// <summary>A node was stolen while it had the new keys, so another rotation has to follow.</summary>
    public bool IsLeaked { get; init; }

    internal RotationStage Stage => Began.Keys.Max();

    internal bool IsOpen => Stage < RotationStage.Done;

    /// <summary>Null if only the current key is trusted.</summary>
    public string? Bundle(Func<RootKeys, string?> pem) =>
        Stage < RotationStage.Drop && pem(Old) is { } old ? old + pem(New) : null;

    /// <summary>Null if the current authority issues it.</summary>
    public IssuedCertificate? OldIssuerOf(CertificateProfile profile) =>
        Stage < RotationStage.Serve
            && profile is { Authority: CertificateAuthorityName.Kubernetes, Purposes: KeyPurposes.Server }
            ? Old.Authorities[profile.Authority]
            : null;
}
