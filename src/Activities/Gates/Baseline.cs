using Masterplan.Activities.AddOns;
using Masterplan.Activities.Health;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Health.Traffic;
using Masterplan.Activities.Records;
using Masterplan.Activities.Specs;

namespace Masterplan.Activities.Gates;

/// <summary>The problems that a cluster had before a run changed it. They stop no gate, so the run may be their fix.</summary>
internal sealed record Baseline(string Cluster, IReadOnlyList<Condition> Problems)
{
    public const SnapshotParts Parts = SnapshotParts.Live & ~(SnapshotParts.Cloud | SnapshotParts.Etcd);

    /// <summary>The API or SSH did not answer. The next step that needs a baseline tries again.</summary>
    public bool IsBlind { get; init; }

    /// <summary>The workers that the run has cordoned because they are cut off.</summary>
    public IReadOnlyList<string> Cordoned { get; init; } = [];

    /// <summary>False if release 0.4.0 took it, whose probe had no controls.</summary>
    public bool HasControls { get; init; }

    public static async Task<Baseline?> FindAsync(ClusterScope scope)
    {
        var stored = await scope.Databases.FindDocumentAsync<Baseline>(DocumentOf(scope.Run, scope.Cluster), scope.CancellationToken);
        return stored?.WithoutDoubtfulProblems();
    }

    public static Task ChangeAsync(ClusterScope scope, Func<Baseline, Baseline> change) =>
        scope.Databases.ChangeDocumentAsync<Baseline>(
            DocumentOf(scope.Run, scope.Cluster),
            stored => change((stored ?? new(scope.Cluster, []) { IsBlind = true }).WithoutDoubtfulProblems()),
            scope.CancellationToken);

    public static async Task AcceptAsync(ClusterScope scope, IReadOnlyList<Condition> problems)
    {
        if (problems.Count > 0)
            await ChangeAsync(scope, stored => stored with { Problems = [.. stored.Problems, .. problems] });
    }

    /// <summary>Without a cluster, the folder of the run's baselines.</summary>
    public static string DocumentOf(string run, string cluster = "") => $"baselines/{run}/{cluster}";

    public static Baseline Of(ClusterSnapshot snapshot)
    {
        var problems = Conditions.Of(snapshot).Where(condition => condition is { HarmsHealth: true, IsUntestable: false });
        var hasSsh = snapshot.Machines.Values.Any(machine => machine.Value is not null);
        return new(snapshot.Cluster, [.. problems]) { IsBlind = snapshot.Nodes.Value is null || !hasSsh, HasControls = true };
    }

    /// <summary>The user's checks have never passed in it.</summary>
    public static Baseline OfNewCluster(ClusterPlan plan)
    {
        var checks = HealthRules.Checks(plan.Spec.Health)
            .Select(item => new Condition(CheckVerdict.KeyOf(item.Check), "check"));
        return new(plan.Name, [.. checks]) { HasControls = true };
    }

    /// <summary>The bootstraps of the first releases note no baseline, and only warn of add-ons that they lack.</summary>
    public static async Task AssumeUnlessNotedAsync(ClusterScope scope)
    {
        if (await FindAsync(scope) is not null)
            return;

        var missing =
            from addOn in AddOn.All
            where addOn.IsWanted(scope.Plan.Spec)
            from item in addOn.Render(scope.Plan)
            let key = $"add-on/{item["metadata"]!["name"]}/missing"
            select new Condition(key, addOn.Name).Fails("An add-on is missing", "No step installs it.");
        await AcceptAsync(scope, [.. OfNewCluster(scope.Plan).Problems, .. missing]);
    }

    public static bool CutsOff(Condition condition) =>
        condition is { IsFalse: true, Kind: ConditionKind.Service }
        && condition.Part is TrafficParts.NodeToNode or TrafficParts.PodNetwork or TrafficParts.Mtu
            or TrafficParts.KubeProxy or TrafficParts.Conntrack or TrafficParts.Cni;

    /// <summary>A part that has worked since counts again.</summary>
    public static async Task ForgetHealedAsync(ClusterScope scope, IReadOnlyList<Condition> conditions)
    {
        var healed = conditions.Where(condition => condition.IsTrue).Select(condition => condition.Key);
        await ChangeAsync(scope, stored => stored with
        {
            Problems = [.. stored.Problems.ExceptBy(healed, problem => problem.Key)],
        });
    }

    /// <summary>The nodes from which no traffic has reached a pod or a Service.</summary>
    public static List<string> Unproven(IEnumerable<string> nodes, IEnumerable<Condition> conditions)
    {
        var proofs = conditions
            .Where(condition => condition.IsTrue && IsOfTraffic(condition))
            .Where(condition => condition.Part is TrafficParts.PodNetwork or TrafficParts.KubeProxy);
        return [.. nodes.Except(proofs.Select(proof => proof.Node ?? ""))];
    }

    public Baseline WithoutDoubtfulProblems()
    {
        var proven = Problems.Where(problem => HasControls || !TrafficParts.IsDoubtfulWithoutControls(problem.Key));
        return this with { Problems = [.. proven], HasControls = true };
    }

    /// <summary>A part that could not be read before the change is no proof that the change did no harm.</summary>
    public bool Excuses(Condition later, IReadOnlyList<string> unproven)
    {
        var hidesTraffic = later.IsUnknown && unproven.Any(node => later.Node is null || later.Node == node);
        if (!hidesTraffic)
            return Explains(later);

        return Problems.Any(earlier => earlier.IsFalse && Explains(earlier, later));
    }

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
        if (!earlier.IsFalse || !IsOfTraffic(earlier) || !IsOfTraffic(later))
            return false;

        var overlaps = earlier.Node == later.Node || earlier.Node is null || later.Node is null;
        return overlaps && (earlier.Part == later.Part || CutsOff(earlier));
    }

    private static bool IsOfTraffic(Condition condition) =>
        condition.Key == TrafficParts.Subject(condition.Part, condition.Node).Key;
}
