using System.Text.RegularExpressions;
using Masterplan.Activities.Pki;

namespace Masterplan.Host.Clusters.Certificates;

internal sealed partial class ClusterKubeconfig(ClusterRegistry registry, ResourceLedger ledger, ClusterSecrets secrets,
    CertificateFactory certificates)
{
    private const int LongestDays = 365;

    /// <summary>API servers write the person's name into their audit log. Kubernetes cannot revoke a certificate before it ends.</summary>
    public async Task<string> RenderAsync(string cluster, string person, int days, CancellationToken cancellationToken)
    {
        if (days is < 1 or > LongestDays)
            throw new ConfigurationException($"The kubeconfig of cluster '{cluster}'", "days",
                $"A certificate is valid for 1 to {LongestDays} days, not {days}.");
        if (!Name().IsMatch(person))
            throw new ConfigurationException($"The kubeconfig of cluster '{cluster}'", "person",
                $"'{person}' is not a name of up to 64 letters, digits, spaces and .-_@.");
        var (_, name, server, authority) = await FindAsync(cluster, cancellationToken);
        var certificate = certificates.CreateLeaf(
            CertificateProfile.ForClient("person", CertificateAuthorityName.Kubernetes, person, CertificateProfiles.AdminGroup), authority,
            TimeSpan.FromDays(days));
        return Kubeconfig.Render(name, server, authority.Certificate, person, certificate);
    }

    public async Task<string> RenderSignInAsync(string cluster, CancellationToken cancellationToken)
    {
        var (plan, name, server, authority) = await FindAsync(cluster, cancellationToken);
        return plan.Spec.Access.Oidc is { Issuer.Length: > 0 } oidc
            ? Kubeconfig.RenderSignIn(name, server, authority.Certificate, oidc)
            : throw new ConfigurationException($"Cluster '{cluster}'", "access.oidc", "The spec names no identity provider.");
    }

    private async Task<(ClusterPlan Plan, string Name, string Server, IssuedCertificate Authority)> FindAsync(
        string cluster, CancellationToken cancellationToken)
    {
        var plan = await registry.PlanAsync(cluster, cancellationToken);
        var address = await ledger.FindAsync(cluster, ResourceKinds.ElasticIp, plan.ElasticIpDescription, cancellationToken);
        if (address?.Address is null
            || !secrets.Certificates(cluster, CertificateHolders.People).ContainsKey(CertificateProfiles.SuperAdmin))
            throw new ConfigurationException($"Cluster '{cluster}'", "",
                $"It has no address or certificates yet. Run `masterplan bootstrap {cluster}` to its end.");
        var host = plan.Spec.Kubernetes.EndpointName.Length > 0 ? plan.Spec.Kubernetes.EndpointName : address.Address;
        var name = CloudChoice.IsRehearsalAddress(address.Address) ? $"{cluster}-rehearsal" : cluster;
        return (plan, name, $"https://{host}:{plan.Spec.Kubernetes.ApiPort}",
            secrets.Authority(cluster, CertificateAuthorityName.Kubernetes));
    }

    /// <summary>Without colons, because Kubernetes gives rights to names such as system:kube-scheduler.</summary>
    [GeneratedRegex(@"^[A-Za-z0-9][A-Za-z0-9 ._@-]{0,63}\z")]
    private static partial Regex Name();
}
