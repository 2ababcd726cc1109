using System.Text.RegularExpressions;
using Masterplan.Activities.Certificates.Keys;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Access;
using Masterplan.Operations.Setup;

namespace Masterplan.Operations.Clusters.Certificates;

internal sealed partial class ClusterKubeconfig(
    ClusterRegistry registry,
    ResourceLedger ledger,
    ClusterSecrets secrets,
    IKubernetesClients kubernetes,
    TimeProvider clock)
{
    public const int LongestDays = 365;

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

        var (_, servers, authority) = await FindAsync(cluster, cancellationToken);
        var profile = CertificateProfile.ForClient(
            "person", CertificateAuthorityName.Kubernetes, person, CertificateProfiles.AdminGroup);
        var certificate = secrets.IssuerOf(cluster).Issue(profile, TimeSpan.FromDays(days));
        AuditTrail.NoteKubeconfig(new(person, clock.GetUtcNow().AddDays(days)));
        return Kubeconfig.Render(servers, authority, person, certificate);
    }

    public async Task<string> RenderSignInAsync(string cluster, CancellationToken cancellationToken)
    {
        var (plan, servers, authority) = await FindAsync(cluster, cancellationToken);
        if (plan.Spec.Access.Oidc is { Issuer.Length: > 0 } oidc)
            return Kubeconfig.RenderSignIn(servers, authority, oidc);

        throw new ConfigurationException($"Cluster '{cluster}'", "access.oidc", "The spec names no identity provider.");
    }

    private async Task<(ClusterPlan Plan, List<(string Name, string Url)> Servers, string Authority)> FindAsync(
        string cluster, CancellationToken cancellationToken)
    {
        var plan = await registry.PlanAsync(cluster, cancellationToken);
        var held = await ledger.ListAsync(cluster, cancellationToken);
        var hosts = HasSuperAdmin(cluster) ? await HostsAsync(plan, held, cancellationToken) : [];
        if (hosts.Count == 0)
        {
            var problem = $"It has no address or certificates yet. Run `masterplan bootstrap {cluster}` to its end.";
            throw new ConfigurationException($"Cluster '{cluster}'", "", problem);
        }

        var suffix = CloudName.OfLedger(held) == CloudChoice.Rehearsal ? "-rehearsal" : "";
        var port = plan.Spec.Kubernetes.ApiPort;
        var servers = hosts.ConvertAll(one => (one.Name + suffix, $"https://{one.Host}:{port}"));
        return (plan, servers, secrets.Trusted(cluster));
    }

    /// <summary>Without an elastic IP, the DNS name comes first, or else a master that answers.</summary>
    private async Task<List<(string Name, string Host)>> HostsAsync(
        ClusterPlan plan, IReadOnlyList<LedgerEntry> held, CancellationToken cancellationToken)
    {
        var name = plan.Spec.Kubernetes.EndpointName;
        var elasticIp = held.FirstOrDefault(entry => entry.Name == plan.ElasticIpDescription)?.Address;
        if (plan.Spec.Access.ApiElasticIp && elasticIp is not null)
            return [(plan.Name, name.Length > 0 ? name : elasticIp)];

        var masters = held.AddressesOf(plan.Masters).Select(master => (master.Key, Address: master.Value));
        if (name.Length > 0)
            return [(plan.Name, name), .. masters];

        var ready = await kubernetes.FindReadyAsync(plan, held, cancellationToken);
        var preferred = ready is null ? null : new Uri(ready.Server).Host;
        return [.. masters.OrderBy(master => master.Address != preferred)];
    }

    private bool HasSuperAdmin(string cluster) =>
        secrets.Certificates(cluster, CertificateHolders.People).ContainsKey(CertificateProfiles.SuperAdmin);

    /// <summary>Without colons, because Kubernetes gives rights to names such as system:kube-scheduler.</summary>
    [GeneratedRegex(@"^[A-Za-z0-9][A-Za-z0-9 ._@-]{0,63}\z")]
    private static partial Regex Name();
}
