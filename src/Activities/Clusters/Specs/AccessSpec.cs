using System.ComponentModel;

namespace Masterplan.Activities.Clusters.Specs;

internal sealed record AccessSpec
{
    [Description("Networks from which SSH to the nodes is allowed. The default suits only the simulated cloud; "
        + "on Exoscale, write your own address here.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.Admin)]
    public IReadOnlyList<string> OperatorCidrs { get; init; } = ["127.0.0.0/8"];

    [Description("Networks from which the API server can be reached. "
        + "Exoscale's elastic IP needs a port that is open to all, so a narrower list needs access.apiElasticIp: false.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.Admin)]
    public IReadOnlyList<string> ApiCidrs { get; init; } = ["0.0.0.0/0"];

    [Description("Whether the API has an elastic IP. Without one, kubeconfigs have a context for each master. "
        + "Switching it off releases the address.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.Admin)]
    public bool ApiElasticIp { get; init; } = true;

    [Description("Networks from which ports 80 and 443 of the workers can be reached.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.Admin)]
    public IReadOnlyList<string> IngressCidrs { get; init; } = ["0.0.0.0/0"];

    [Description("More ports of the nodes to open, such as NodePorts.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.Admin)]
    public IReadOnlyList<FirewallRuleSpec> FirewallRules { get; init; } = [];

    [Description("Sign-in with kubectl at an identity provider (OpenID Connect).")]
    public OidcSpec Oidc { get; init; } = new();
}

internal sealed record OidcSpec
{
    [Description("The provider's address, as in https://id.example.org. Empty: people have certificates only.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.Admin)]
    public string Issuer { get; init; } = "";

    [Description("The id of kubectl there.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.Admin)]
    public string ClientId { get; init; } = "";

    [Description("The certificates (PEM) of the provider's private CA. Empty: the system's CAs are trusted.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.Admin)]
    [Multiline]
    public string CertificateAuthority { get; init; } = "";

    [Description("The claim with a person's name. Kubernetes knows them as oidc:NAME.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.Admin)]
    public string UsernameClaim { get; init; } = "email";

    [Description("The claim with a person's groups. Kubernetes knows them as oidc:GROUP.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.Admin)]
    public string GroupsClaim { get; init; } = "groups";
}
