using System.Text.RegularExpressions;
using Masterplan.Activities.Pki;
using Masterplan.Activities.Records;
using Masterplan.Activities.Specs;
using Masterplan.Activities.Steps;
using Masterplan.Host.Setup;

namespace Masterplan.Host.Clusters.Certificates;

internal sealed partial class ClusterKubeconfig(
    ClusterRegistry registry,
    ResourceLedger ledger,
    ClusterSecrets secrets)
{
    private const int LongestDays = 365;

    /// <summary>
    /// API servers write the person's name into their audit log. Kubernetes cannot revoke a certificate before it ends.
    /// </summary>
    public async Task<string> RenderAsync(string cluster, string person, int days, CancellationToken cancellationToken)
    {
        var subject = $"The kubeconfig of cluster '{cluster}'";
        if (days is < 1 or > LongestDays)
        {
            var problem = $"A certificate is valid for 1 to {LongestDays} days, not {days}.";
            throw new ConfigurationException(subject, "days", problem);
        }

        if (!Name().IsMatch(person))
        {
            var problem = $"'{person}' is not a name of up to 64 letters, digits, spaces and .-_@.";
            throw new ConfigurationException(subject, "person", problem);
        }

        var (_, name, server, authority) = await FindAsync(cluster, cancellationToken);
        var profile = CertificateProfile.ForClient(
            "person", CertificateAuthorityName.Kubernetes, person, CertificateProfiles.AdminGroup);
        var certificate = secrets.IssuerOf(cluster).Issue(profile, TimeSpan.FromDays(days));
        return Kubeconfig.Render(name, server, authority, person, certificate);
    }

    public async Task<string> RenderSignInAsync(string cluster, CancellationToken cancellationToken)
    {
        var (plan, name, server, authority) = await FindAsync(cluster, cancellationToken);
        if (plan.Spec.Access.Oidc is { Issuer.Length: > 0 } oidc)
            return Kubeconfig.RenderSignIn(name, server, authority, oidc);

        throw new ConfigurationException($"Cluster '{cluster}'", "access.oidc", "The spec names no identity provider.");
    }

    private async Task<(ClusterPlan Plan, string Name, string Server, string Authority)> FindAsync(
        string cluster, CancellationToken cancellationToken)
    {
        var plan = await registry.PlanAsync(cluster, cancellationToken);
        var entry = await ledger.FindAsync(cluster, ResourceKinds.ElasticIp, plan.ElasticIpDescription, cancellationToken);
        if (entry?.Address is not { } address || !HasSuperAdmin(cluster))
        {
            var problem = $"It has no address or certificates yet. Run `masterplan bootstrap {cluster}` to its end.";
            throw new ConfigurationException($"Cluster '{cluster}'", "", problem);
        }

        var kubernetes = plan.Spec.Kubernetes;
        var host = kubernetes.EndpointName.Length > 0 ? kubernetes.EndpointName : address;
        var name = CloudChoice.IsRehearsalAddress(address) ? $"{cluster}-rehearsal" : cluster;
        var authority = secrets.Trusted(cluster);
        return (plan, name, $"https://{host}:{kubernetes.ApiPort}", authority);
    }

    private bool HasSuperAdmin(string cluster) =>
        secrets.Certificates(cluster, CertificateHolders.People).ContainsKey(CertificateProfiles.SuperAdmin);

    /// <summary>Without colons, because Kubernetes gives rights to names such as system:kube-scheduler.</summary>
    [GeneratedRegex(@"^[A-Za-z0-9][A-Za-z0-9 ._@-]{0,63}\z")]
    private static partial Regex Name();
}
