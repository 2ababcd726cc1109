using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Health.Traffic;

namespace Masterplan.Activities.Health;

/// <summary>The problems that a cluster had before a run changed it. They stop no gate, so the run may be their fix.</summary>
internal sealed partial record Baseline(string Cluster, IReadOnlyList<Condition> Problems)
{
    public const SnapshotParts Parts =
        SnapshotParts.Live & ~(SnapshotParts.Cloud | SnapshotParts.Etcd | SnapshotParts.Usage);

    /// <summary>The API or SSH did not answer. The next step that needs a baseline tries again.</summary>
    public bool IsBlind { get; init; }

    /// <summary>The workers that the run has cordoned because they are cut off.</summary>
    public IReadOnlyList<string> Cordoned { get; init; } = [];

    /// <summary>The available pods by workload, if they count and are known.</summary>
    public IReadOnlyDictionary<string, long>? Workloads { get; init; }

    /// <summary>A part that is unknown because of a known fault adds nothing to that fault.</summary>
    public static Baseline WithWorkloads(ClusterSnapshot snapshot)
    {
        var problems =
            from condition in Conditions.Of(snapshot)
            where condition.Kind != ConditionKind.Care && (condition.IsFalse || condition.IsFinding)
            orderby condition.Kind != ConditionKind.Check
            select condition;

        var workloads = snapshot.Workloads.Value?.ToDictionary(pods => pods.Title, pods => pods.Available);
        return new(snapshot.Cluster, [.. problems]) { Workloads = workloads };
    }

    public static Baseline Of(ClusterSnapshot snapshot)
    {
        var problems = Conditions.Of(snapshot).Where(condition => condition is { HarmsHealth: true, IsUntestable: false });
        var hasSsh = snapshot.Machines.Values.Any(machine => machine.Value is not null);
        return new(snapshot.Cluster, [.. problems]) { IsBlind = snapshot.Nodes.Value is null || !hasSsh };
    }

    /// <summary>The user's checks have never passed in it.</summary>
    public static Baseline OfNewCluster(ClusterPlan plan)
    {
        var checks = HealthRules.Checks(plan.Spec.Health)
            .Select(item => new Condition(CheckVerdict.KeyOf(item.Check), "check"));
        return new(plan.Name, [.. checks]);
    }

    public static bool CutsOff(Condition condition) =>
        condition is { IsFalse: true, Kind: ConditionKind.Service }
        && condition.Part is TrafficParts.NodeToNode or TrafficParts.PodNetwork or TrafficParts.Mtu
            or TrafficParts.KubeProxy or TrafficParts.Conntrack or TrafficParts.Cni;

    /// <summary>The nodes from which no traffic has reached a pod or a Service.</summary>
    public static List<string> Unproven(IEnumerable<string> nodes, IEnumerable<Condition> conditions)
    {
        var proofs = conditions
            .Where(condition => condition.IsTrue && IsOfTraffic(condition))
            .Where(condition => condition.Part is TrafficParts.PodNetwork or TrafficParts.KubeProxy);
        return [.. nodes.Except(proofs.Select(proof => proof.Node ?? ""))];
    }

    /// <summary>A part that could not be read before the change is no proof that the change did no harm.</summary>
    public bool Excuses(Condition later, Tolerance tolerance)
    {
        // A workload that is new, or that was scaled up, has lost nothing.
        if (later.Available is { } available)
            return available >= Workloads?.GetValueOrDefault(later.Key);

        var wasFaulty = Problems.Any(earlier => earlier.IsFalse && Explains(earlier, later));
        if (!tolerance.AcceptsOldGaps)
            return wasFaulty && later.IsFalse;

        var hidesTraffic = later.IsUnknown && tolerance.Unproven.Any(node => later.Node is null || later.Node == node);
        return hidesTraffic ? wasFaulty : Explains(later);
    }

    public bool HasFaultOn(string node) => Problems.Any(problem => problem.IsFalse && problem.Node == node);

    public bool Explains(Condition later) => Problems.Any(earlier => Explains(earlier, later));

    /// <summary>Whether one of the user's checks passed, and so can stop a gate.</summary>
    public bool HasPassingCheck(ClusterSpec spec)
    {
        var keys = HealthRules.Checks(spec.Health).Select(item => CheckVerdict.KeyOf(item.Check));
        return keys.Except(Problems.Select(problem => problem.Key)).Any();
    }

    /// <summary>A probe of one node may blame another part for the same fault than a probe of all.</summary>
    private static bool Explains(Condition earlier, Condition later)
    {
        if (earlier.Key == later.Key)
            return earlier.IsFalse || later.IsUnknown || later.Kind == ConditionKind.Check;

        // The key names a node of CoreDNS, whose pods move during a rolling change.
        if (earlier.IsFalse && earlier.Part == UsageKinds.OutsideName)
            return later.Part == earlier.Part;
        if (!earlier.IsFalse || !IsOfTraffic(earlier) || !IsOfTraffic(later))
            return false;

        var overlaps = earlier.Node == later.Node || earlier.Node is null || later.Node is null;
        return overlaps && (earlier.Part == later.Part || CutsOff(earlier));
    }

    private static bool IsOfTraffic(Condition condition) =>
        condition.Key == TrafficParts.Subject(condition.Part, condition.Node).Key;
}
