namespace Masterplan.Activities.Lifecycle;

[Activity("Masterplan", "Certificates",
    "Issues the certificates of a node, or those of the administrators. Keeps certificates that are valid and correct.",
    DisplayName = "Issue certificates")]
public sealed class IssueCertificate : ClusterActivity, IPreviewed
{
    public static readonly TimeSpan UsualRenewBefore = TimeSpan.FromDays(30);

    [Input(DisplayName = "Node", Description = "The node; empty issues the administrators' certificates.")]
    public Input<string> Node { get; set; } = new("");

    [Input(DisplayName = "Renew before", Description = "A certificate that is valid for less than this is renewed.",
        DefaultValue = "30.00:00:00")]
    public Input<TimeSpan> RenewBefore { get; set; } = new(UsualRenewBefore);

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        await IssueAsync(scope, scope.Context.Get(Node) ?? "", scope.Context.Get(RenewBefore));
        return Progress.Done;
    }

    Task IPreviewed.PreviewAsync(ClusterScope scope) =>
        scope.Preview!.Closed.ContainsKey(scope.Context.Get(Node) ?? "") ? Task.CompletedTask : AttemptAsync(scope);

    private static async Task IssueAsync(ClusterScope scope, string node, TimeSpan renewBefore)
    {
        var holder = node.Length == 0 ? CertificateHolders.People : node;
        var profiles = node.Length == 0
            ? CertificateProfiles.ForCluster(scope.Plan)
            : await ProfilesAsync(scope, await scope.LaunchedAsync(node));
        var factory = scope.Service<CertificateFactory>();
        var held = scope.Secrets.Certificates(scope.Cluster, holder);
        var wanted = profiles.ToDictionary(profile => profile.Id,
            profile => Keep(profile) ?? factory.CreateLeaf(profile, Authority(scope, profile)), StringComparer.Ordinal);
        if (wanted.Count != held.Count || wanted.Any(pair => !held.TryGetValue(pair.Key, out var before) || before != pair.Value))
            scope.Secrets.SaveCertificates(scope.Cluster, holder, wanted);

        IssuedCertificate? Keep(CertificateProfile profile) =>
            held.TryGetValue(profile.Id, out var certificate) && CertificateFacts.Read(certificate.Certificate) is var facts
                && factory.Left(facts) > renewBefore && facts.Says(profile, Authority(scope, profile).Certificate)
                ? certificate
                : null;
    }

    private static async Task<IReadOnlyList<CertificateProfile>> ProfilesAsync(ClusterScope scope, LedgerEntry node) =>
        CertificateProfiles.ForNode(scope.Plan, scope.Plan.Node(node.Name), node.SshAddress!, await scope.ElasticIpAsync(),
            node.PrivateAddress);

    private static IssuedCertificate Authority(ClusterScope scope, CertificateProfile profile) =>
        scope.Secrets.Authority(scope.Cluster, profile.Authority);
}
