using Masterplan.Activities.Health;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Health.Rules;
using Masterplan.Activities.Health.Traffic;
using Masterplan.Activities.Kubernetes.AddOns;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Specs;

[assembly: HealthRule(typeof(TrafficRule), rank: 60)]

namespace Masterplan.Activities.Health.Rules;

/// <summary>The probe's traffic passes.</summary>
internal sealed class TrafficRule : IHealthRule
{
    public SnapshotParts Needs => SnapshotParts.Nodes | SnapshotParts.Traffic;

    public IEnumerable<Condition> Judge(ClusterSnapshot snapshot)
    {
        if (snapshot.Traffic.Value is { } reading)
        {
            var conditions = TrafficDiagnosis.Of(snapshot.Plan, reading);
            return conditions.Select(condition => condition with { DependsOn = ["containerd", .. CarriersOf(condition.Part)] });
        }

        var reason = snapshot.Traffic.Failure ?? "No traffic was sent.";
        return [ApiServerRule.Unread(snapshot, new("traffic", "traffic"), reason)];
    }

    private static string[] CarriersOf(string traffic) => traffic switch
    {
        TrafficParts.PodNetwork => ["flanneld", AddOnManifests.Cilium],
        TrafficParts.KubeProxy => [StaticPods.KubeProxy],
        TrafficParts.Dns => [AddOnManifests.CoreDns],
        TrafficParts.Ingress => [AddOnManifests.Ingress, IngressRules.Traefik, StaticPods.Haproxy],
        TrafficParts.Admission => ["webhook"],
        TrafficParts.Cni => ["cni"],
        _ => [],
    };
}
