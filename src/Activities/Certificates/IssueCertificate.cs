using Masterplan.Activities.Nodes;
using Masterplan.Activities.Pki;
using Masterplan.Activities.Records;
using Masterplan.Activities.Scopes;
using Masterplan.Activities.Steps;

namespace Masterplan.Activities.Lifecycle;

[Activity("Masterplan", "Certificates",
    "Issues the certificates of a node, or those of the administrators. Keeps certificates that are valid and correct.",
    DisplayName = "Issue certificates")]
public sealed class IssueCertificate : ClusterActivity, IPreviewed
{
    public static readonly TimeSpan UsualRenewBefore = TimeSpan.FromDays(30);

    [Input(DisplayName = "Node", Description = "The node; empty issues the administrators' certificates.")]
    public Input<string> Node { get; set; } = new("");

    [Input(
        DisplayName = "Renew before",
        Description = "A certificate that is valid for less than this is renewed.",
        DefaultValue = "30.00:00:00")]
    public Input<TimeSpan> RenewBefore { get; set; } = new(UsualRenewBefore);

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var hasChanged = await IssueAsync(scope, scope.OptionalNode(Node), scope.Context.Get(RenewBefore));
        return hasChanged ? Progress.Done : Progress.Skipped;
    }

    Task IPreviewed.PreviewAsync(ClusterScope scope)
    {
        var node = scope.OptionalNode(Node);
        if (scope.Preview!.Closed.ContainsKey(node))
            return Task.CompletedTask;

        return AttemptAsync(scope);
    }

    internal static async Task<bool> IssueAsync(ClusterScope scope, string node, TimeSpan renewBefore)
    {
        var holder = node.Length == 0 ? CertificateHolders.People : node;
        var profiles = await ProfilesAsync(scope, node);
        var factory = scope.Service<CertificateFactory>();
        var issuer = scope.Secrets.IssuerOf(scope.Cluster);
        var held = scope.Secrets.Certificates(scope.Cluster, holder);
        var wanted = profiles.ToDictionary(profile => profile.Id, KeepOrIssue, StringComparer.Ordinal);

        var hasChanged = wanted.Count != held.Count
            || wanted.Any(pair => !held.TryGetValue(pair.Key, out var before) || before != pair.Value);
        if (hasChanged)
            scope.Secrets.SaveCertificates(scope.Cluster, holder, wanted);
        return hasChanged;

        IssuedCertificate KeepOrIssue(CertificateProfile profile)
        {
            if (held.TryGetValue(profile.Id, out var certificate))
            {
                var facts = CertificateFacts.Read(certificate.Certificate);
                if (factory.Left(facts) > renewBefore && facts.Says(profile, issuer.AuthorityOf(profile).Certificate))
                    return certificate;
            }

            return issuer.Issue(profile);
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
