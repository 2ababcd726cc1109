using System.Security.Cryptography.X509Certificates;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Certificates.Keys;

internal static class CertificateTrust
{
    /// <summary>Whether the certificate is valid and of this authority. No other authority counts.</summary>
    public static bool IsOf(X509Certificate2 authority, X509Certificate presented)
    {
        using var chain = new X509Chain { ChainPolicy = Offline };
        chain.ChainPolicy.CustomTrustStore.Add(authority);
        chain.ChainPolicy.VerificationTime = Surroundings.Current.Clock.GetUtcNow().UtcDateTime;
        return chain.Build(new X509Certificate2(presented));
    }

    internal static X509Certificate2Collection Read(string bundle)
    {
        var authorities = new X509Certificate2Collection();
        authorities.ImportFromPem(bundle);
        return authorities;
    }

    /// <summary>Trusts nobody yet, and downloads nothing from addresses that a certificate names.</summary>
    public static X509ChainPolicy Offline => new()
    {
        TrustMode = X509ChainTrustMode.CustomRootTrust,
        RevocationMode = X509RevocationMode.NoCheck,
        DisableCertificateDownloads = true,
    };
}
