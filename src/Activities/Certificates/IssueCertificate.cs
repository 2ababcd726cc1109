using Masterplan.Activities.Certificates.Keys;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Certificates;

[Activity("Masterplan", "Certificates",
    "Issues the certificates of a node, or those of the administrators. Keeps certificates that are valid and correct.",
    DisplayName = "Issue certificates")]
[Needs(Need.Machine, Need.PrivateAddress)]
public sealed class IssueCertificate : ClusterActivity, IPreviewed
{
    public static readonly TimeSpan UsualRenewBefore = TimeSpan.FromDays(30);

    [Input(DisplayName = "Node",
        Description = "The node. Empty issues the administrators' certificates, and in a loop also those of the current node.")]
    public Input<string> Node { get; set; } = new("");

    [Input(
        DisplayName = "Renew before",
        Description = "A certificate that is valid for less than this is renewed.",
        DefaultValue = "30.00:00:00")]
    public Input<TimeSpan> RenewBefore { get; set; } = new(UsualRenewBefore);

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var renewBefore = scope.Context.Get(RenewBefore);
        var named = scope.OptionalNode(Node);
        if (named.Length > 0)
            return await IssueForNodeAsync(scope, named, renewBefore);

        var ofAdministrators = IssueForAdministrators(scope, renewBefore);
        var ofLoop = NodeIn(scope);
        if (ofLoop.Length == 0)
            return ofAdministrators;

        return await IssueForNodeAsync(scope, ofLoop, renewBefore);
    }

    internal override string NodeIn(ClusterScope scope) => scope.NamedOrCurrentNode(Node);

    Task IPreviewed.PreviewAsync(ClusterScope scope)
    {
        if (scope.IsClosed(NodeIn(scope)))
            return Task.CompletedTask;

        return AttemptAsync(scope);
    }

    internal static Progress IssueForAdministrators(ClusterScope scope, TimeSpan renewBefore) =>
        Issue(scope, CertificateHolders.People, CertificateProfiles.ForCluster(scope.Plan), renewBefore);

    /// <summary>Only stores the certificates. A later step writes them to the node.</summary>
    internal static async Task<Progress> IssueForNodeAsync(ClusterScope scope, string name, TimeSpan renewBefore)
    {
        var instance = await scope.LaunchedAsync(name);
        var elasticIp = await scope.ElasticIpAsync();
        var node = scope.Plan.Node(instance.Name);
        var profiles = CertificateProfiles.ForNode(scope.Plan, node, instance.SshAddress!, elasticIp, instance.PrivateAddress);
        return Issue(scope, name, profiles, renewBefore);
    }

    private static Progress Issue(ClusterScope scope, string holder, IReadOnlyList<CertificateProfile> profiles, TimeSpan renewBefore)
    {
        var issuer = scope.Secrets.IssuerOf(scope.Cluster);
        var held = scope.Secrets.Certificates(scope.Cluster, holder);

        var certificates = new Dictionary<string, IssuedCertificate>(StringComparer.Ordinal);
        var hasIssued = false;
        foreach (var profile in profiles)
        {
            if (held.TryGetValue(profile.Id, out var old) && IsStillGood(old, profile))
            {
                certificates.Add(profile.Id, old);
                continue;
            }

            certificates.Add(profile.Id, issuer.Issue(profile));
            hasIssued = true;
        }

        var holdsUnneeded = held.Count > certificates.Count;
        if (!hasIssued && !holdsUnneeded)
            return Progress.Skipped;

        scope.Secrets.SaveCertificates(scope.Cluster, holder, certificates);
        return Progress.Done;

        bool IsStillGood(IssuedCertificate certificate, CertificateProfile profile)
        {
            var facts = CertificateFacts.Read(certificate.Certificate);
            var validFor = scope.Service<CertificateFactory>().Left(facts);
            return validFor > renewBefore && facts.Says(profile, issuer.AuthorityOf(profile).Certificate);
        }
    }
}
