using Masterplan.Activities.Certificates.Keys;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes.AddOns;
using Masterplan.Activities.Workflows.Steps;

[assembly: AddOn(typeof(ClusterAutoscalerAddOn))]

namespace Masterplan.Activities.Kubernetes.AddOns;

internal sealed record ClusterAutoscalerAddOn()
    : AddOn(AddOnManifests.ClusterAutoscaler, "cluster-autoscaler")
{
    public override AddOnPlacement Placement => AddOnPlacement.AnyNode;

    protected override IReadOnlyList<AddOnSecret> Secrets =>
    [
        .. CertificateSecrets,
        new(AddOnManifests.Authority, scope => scope.Secrets.ServerAuthority().Certificate),
    ];

    public override bool IsWanted(ClusterSpec spec) => spec.AddOns.Autoscaler.Length > 0;

    public override CertificateProfile? CertificateFor(ClusterPlan plan)
    {
        if (!IsWanted(plan.Spec))
            return null;
        var commonName = CertificateProfiles.AutoscalerOf(plan.Name);
        return CertificateProfile.ForClient(
            CertificateProfiles.ClusterAutoscaler, CertificateAuthorityName.Kubernetes, commonName);
    }

    protected override string? TextOf(string placeholder, AddOnValues values)
    {
        var server = values.Spec.AddOns.Autoscaler;
        var certificate = values.Secret(AddOnManifests.Certificate);
        var authority = values.Secret(AddOnManifests.Authority);
        return placeholder switch
        {
            "quotedAutoscaler" => YamlText.DoubleQuoted(server),
            "autoscalerHash" => AddOnValues.Hash($"{server}\n{certificate}\n{authority}"),
            _ => null,
        };
    }
}
