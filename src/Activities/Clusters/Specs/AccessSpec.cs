using System.ComponentModel;

namespace Masterplan.Activities.Clusters.Specs;

internal sealed record AccessSpec
{
    private const string Loopback = "127.0.0.0/8";

    [Description("Networks from which SSH to the nodes is allowed. The default suits only the simulated cloud; "
        + "on Exoscale, write your own address here, or name a bastion.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.Admin)]
    public IReadOnlyList<string> OperatorCidrs { get; init; } = [Loopback];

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

    [Description("A jump host, through which Masterplan reaches SSH and the API of the nodes.")]
    public BastionSpec Bastion { get; init; } = new();

    /// <summary>Loopback is only the default of operatorCidrs, so a bastion replaces it.</summary>
    public IReadOnlyList<string> SshNetworks() =>
        Bastion.IsUsed() ? [.. OperatorCidrs.Where(cidr => cidr != Loopback).Union([BastionNetwork()])] : OperatorCidrs;

    public IReadOnlyList<string> ApiNetworks() =>
        Bastion.IsUsed() && !ApiCidrs.Contains("0.0.0.0/0") ? [.. ApiCidrs.Union([BastionNetwork()])] : ApiCidrs;

    private string BastionNetwork() => $"{Bastion.Address}/32";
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
