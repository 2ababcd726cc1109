using Masterplan.Activities.Health;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Health.Rules;
using Masterplan.Activities.Health.Traffic;

[assembly: HealthRule(typeof(UsageRule), rank: 65)]

namespace Masterplan.Activities.Health.Rules;

/// <summary>Users can do what they need: reach the cluster, run workloads, and read from them.</summary>
internal sealed class UsageRule : IHealthRule
{
    public SnapshotParts Needs => SnapshotParts.Nodes | SnapshotParts.Usage;

    public static List<TrafficPath> PathsOf(ClusterSnapshot snapshot) =>
    [
        .. (snapshot.Usage.Value ?? []).Select(path => UnlessSlow(snapshot, path)),
        .. snapshot.Traffic.Value?.Visits ?? [],
        .. WorkloadPaths.OfController(snapshot),
        .. WorkloadPaths.OfRoom(snapshot),
    ];

    public IEnumerable<Condition> Judge(ClusterSnapshot snapshot)
    {
        if (snapshot.Usage.Value is null)
            return [ApiServerRule.Unread(snapshot, new("usage", "usage"), snapshot.Usage.Reason)];

        return PathsOf(snapshot)
            .Where(path => !path.IsSkipped)
            .GroupBy(path => path.Kind)
            .SelectMany(paths => OfKind(snapshot, paths));
    }

    private static TrafficPath UnlessSlow(ClusterSnapshot snapshot, TrafficPath path)
    {
        var slow = Array.Find([path.To, path.From], snapshot.IsUnanswered);
        if (slow is not null && path.HasTimedOut)
            return path.Unknown(path.Detail) with { SlowNode = slow };

        return snapshot.Traffic.Value?.UnlessBusy(path) ?? path;
    }

    /// <summary>A test that fails on every node shows one fault of the cluster.</summary>
    private static List<Condition> OfKind(ClusterSnapshot snapshot, IEnumerable<TrafficPath> paths)
    {
        var worst = paths
            .GroupBy(path => path.To)
            .Select(same => same.MaxBy(path => (path.Result == TrafficPath.Fails, path.IsUnknown))!)
            .ToList();
        var ofNodes = worst.FindAll(path => snapshot.Plan.FindNode(path.To) is not null);
        if (ofNodes is [var first, _, ..] && ofNodes.TrueForAll(path => path.Result == TrafficPath.Fails))
        {
            var detail = $"{first.Detail} The test fails on all {ofNodes.Count} nodes that were asked.";
            worst = [first with { To = "", Detail = detail }, .. worst.Except(ofNodes)];
        }

        return worst.ConvertAll(path => Of(snapshot, path));
    }

    private static Condition Of(ClusterSnapshot snapshot, TrafficPath path)
    {
        var key = $"usage/{path.Kind}/{path.To}".TrimEnd('/');
        var condition = new Condition(key, path.Kind, snapshot.Plan.FindNode(path.To)?.Name);
        if (path.Result == TrafficPath.Works)
            return condition.Holds();
        if (path.Result == TrafficPath.Fails)
            return new UsageFaults(snapshot, path, condition).Describe();

        var program = path.Fault is { } fault ? Condition.KeyOfProgram(fault.Program, path.From) : null;
        var sender = path.From.Length > 0 ? $"A request from '{path.From}' was not tested. " : "";
        return condition.Unknown(sender + path.Detail) with { ExplainedBy = program, SlowNode = path.SlowNode };
    }
}
