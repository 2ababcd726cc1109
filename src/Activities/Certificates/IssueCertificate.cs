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
        var ofNamed = await IssueAsync(scope, named, renewBefore);

        var current = NodeIn(scope);
        if (current == named)
            return ofNamed;

        return await IssueAsync(scope, current, renewBefore);
    }

    internal override string NodeIn(ClusterScope scope) => scope.NamedOrCurrentNode(Node);

    Task IPreviewed.PreviewAsync(ClusterScope scope)
    {
        if (scope.Preview!.Closed.ContainsKey(NodeIn(scope)))
            return Task.CompletedTask;

        return AttemptAsync(scope);
    }

    /// <summary>Only stores the certificates; a later step writes them to the node. An empty node means the administrators.</summary>
    internal static async Task<Progress> IssueAsync(ClusterScope scope, string node, TimeSpan renewBefore)
    {
        var holder = node.Length == 0 ? CertificateHolders.People : node;
        var profiles = await ProfilesAsync(scope, node);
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

    private static async Task<IReadOnlyList<CertificateProfile>> ProfilesAsync(ClusterScope scope, string name)
    {
        if (name.Length == 0)
            return CertificateProfiles.ForCluster(scope.Plan);

        var launched = await scope.LaunchedAsync(name);
        var planned = scope.Plan.Node(launched.Name);
        var address = launched.SshAddress!;
        var elasticIp = await scope.ElasticIpAsync();
        return CertificateProfiles.ForNode(scope.Plan, planned, address, elasticIp, launched.PrivateAddress);
    }
}
