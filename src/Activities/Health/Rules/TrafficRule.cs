using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Health;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Health.Notifications;
using Masterplan.Activities.Health.Rules;
using Masterplan.Activities.Health.Traffic;
using Masterplan.Activities.Kubernetes.AddOns;
using Masterplan.Activities.Nodes.Files;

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
            var conditions = TrafficDiagnosis.Of(snapshot.Plan, reading, NodeRemedies.RestartsIn(snapshot)).ToList();
            var cutOff = conditions.Where(IsCutOff).Select(fault => fault.Node!).ToList();
            return conditions
                .Select(one => IsCutOff(one) ? WithSuspectedUpdate(one, snapshot, cutOff) : one)
                .Select(one => one with { DependsOn = ["containerd", .. CarriersOf(one.Part)] })
                .Select(one => one.Part == TrafficParts.SourcePorts ? one with { Breaks = Effects.OfConnections } : one);
        }

        var reason = snapshot.Traffic.Failure ?? "No traffic was sent.";
        return [ApiServerRule.Unread(snapshot, new("traffic", "traffic"), reason)];
    }

    private static bool IsCutOff(Condition condition) =>
        condition is { IsFalse: true, Part: TrafficParts.PodNetwork, Node: not null };

    /// <summary>A reboot by a person or a power cut activates an update too, and passes no gate.</summary>
    private static Condition WithSuspectedUpdate(
        Condition fault, ClusterSnapshot snapshot, List<string> cutOff)
    {
        var working = snapshot.Built.Select(node => node.Name).Except(cutOff).Where(snapshot.IsReady);
        var proven = working.Select(SystemOf).ToList();
        if (SystemOf(fault.Node!) is not { } system || proven.Count == 0 || proven.Contains(system))
            return fault;

        const string Pin = "If the fault stays, pin another version in the spec, and reboot the node.";
        return fault.AdviseAlso($"No working node runs {system}. {Pin}", Remedy.Work(Remedy.UpdateIsBad, Pin));

        string? SystemOf(string node) => snapshot.FindNode(node)?.Status?.NodeInfo?.OsImage;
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
