using Masterplan.Activities.Health;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Health.Notifications;
using Masterplan.Activities.Health.Rules;
using Masterplan.Activities.Kubernetes.AddOns;
using Masterplan.Activities.Workflows.Steps;

[assembly: HealthRule(typeof(AddOnRule), rank: 50)]

namespace Masterplan.Activities.Health.Rules;

/// <summary>Each workload of the add-ons that the spec asks for exists, and has its pods.</summary>
internal sealed class AddOnRule : IHealthRule
{
    /// <summary>Until then, a pod without an obstacle counts as starting.</summary>
    private static readonly TimeSpan StartTime = TimeSpan.FromMinutes(2);

    public SnapshotParts Needs => SnapshotParts.Nodes | SnapshotParts.Workloads;

    public IEnumerable<Condition> Judge(ClusterSnapshot snapshot)
    {
        if (snapshot.Workloads.Value is not { } workloads)
            return [ApiServerRule.Unread(snapshot, new("workloads", "workloads"), snapshot.Workloads.Reason)];

        // Add-ons need a worker.
        if (snapshot.Plan.Workers.Count == 0)
            return [];

        return
            from addOn in AddOn.All
            where addOn.IsWanted(snapshot.Plan.Spec)
            from desired in addOn.Render(snapshot.Plan)
            let kind = $"{desired["kind"]}"
            where WorkloadPods.Kinds.Contains(kind)
            let expected = WorkloadPods.Of(kind, desired)
            let live = workloads.FirstOrDefault(workload => workload.Title == expected.Title)
            select Judge(snapshot, new($"add-on/{desired["metadata"]!["name"]}", addOn.Name), expected, live);
    }

    private static Condition Judge(ClusterSnapshot snapshot, Condition addOn, WorkloadPods expected, WorkloadPods? live)
    {
        const string Title = "An add-on is down";
        var bootstrap = $"bootstrap {snapshot.Cluster}";
        if (live is null)
        {
            // With its own key, a new add-on's absence from a baseline does not excuse its failure.
            var missing = addOn with { Key = $"{addOn.Key}/missing" };
            return missing.Fails(Title, $"{expected.Title} is missing.").AdviseCommand(bootstrap, "installs it");
        }

        if (live.Wanted == 0)
            return addOn.Fails(Title, $"{live.Title} is scaled to 0.").AdviseCommand(bootstrap, "restores its pods");

        var stuck = live.Unready.Where(pod => IsStuck(snapshot, pod)).ToList();
        if (live.Available > 0 && stuck.Count == 0)
            return OfWorking(snapshot, addOn, expected, live);

        var node = stuck is [{ Node: { } only }] ? only : null;
        var place = node is null ? "" : $", and its pod on '{node}' is not ready";
        var obstacle = live.Unready.Select(pod => pod.Obstacle).Max();
        var title = live.Available == 0 ? Title : "An add-on lacks pods";
        var fault = addOn.Fails(title, $"{live.Summary}{place}{obstacle}.") with { Node = node };
        if (live.Unready.Any(pod => pod.IsOutOfMemory))
        {
            const string Raise = "It runs out of memory. Raise its limit with `kubectl set resources`.";
            return fault.Advise(Raise, Remedy.Work(Remedy.Always, Raise));
        }

        HintedText advice = $"`kubectl describe pod` shows more. "
            + $"{Hint.Of(bootstrap)} restores the fields that Masterplan sets, except changed resources.";
        return fault.Advise(advice, Remedy.Run(Remedy.FilesDiffer, bootstrap));
    }

    /// <summary>A pod on a NotReady node adds nothing to the finding of that node.</summary>
    private static bool IsStuck(ClusterSnapshot snapshot, UnreadyPod pod) =>
        (pod.Node is null || snapshot.IsReady(pod.Node)) && (pod.Obstacle.Length > 0 || pod.For > StartTime);

    private static Condition OfWorking(ClusterSnapshot snapshot, Condition addOn, WorkloadPods expected, WorkloadPods live)
    {
        var care = addOn with { Kind = ConditionKind.Care };
        if (live.Unready.Any(pod => pod.Node is null || snapshot.IsReady(pod.Node)))
            return care.Unknown($"{live.Summary}, and others are starting.");
        if (live.Wanted >= expected.Wanted)
            return addOn.Holds();

        // Adding workers scales only CoreDNS. People may also choose the number of replicas, and a bootstrap keeps it.
        HintedText advice = $"After you have added workers, {new Hint("bootstrap", snapshot.Cluster)} adds the missing replicas. "
            + $"It keeps a number that you have set with `kubectl scale`.";
        return care
            .Fails("An add-on is scaled down", $"{live.Title} is scaled to {live.Wanted} of its {expected.Wanted} replicas.")
            .Advise(advice);
    }
}
