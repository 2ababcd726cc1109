using Masterplan.Activities.Certificates.Keys;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes.AddOns;

[assembly: AddOn(typeof(MetricsServerAddOn))]

namespace Masterplan.Activities.Kubernetes.AddOns;

internal sealed record MetricsServerAddOn() : AddOn(AddOnManifests.MetricsServer, "metrics-server")
{
    public override AddOnPlacement Placement => AddOnPlacement.UntaintedNode;

    protected override IReadOnlyList<AddOnSecret> Secrets =>
    [
        .. CertificateSecrets,
        new(AddOnManifests.Authority, scope => scope.Secrets.Trusted(scope.Cluster)),
    ];

    public override bool IsWanted(ClusterSpec spec) => spec.AddOns.MetricsServer;

    /// <summary>
    /// Every cluster gets it, because its absence identifies the clusters of the first release.
    /// </summary>
    public override CertificateProfile CertificateFor(ClusterPlan plan) =>
        new(
            CertificateProfiles.MetricsServer,
            CertificateAuthorityName.Kubernetes,
            Name,
            "",
            KeyPurposes.Server,
            ["metrics-server.kube-system.svc"],
            []);
}
