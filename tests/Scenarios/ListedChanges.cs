using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Migrations;
using Masterplan.Operations.Plans;
using Masterplan.Simulator.Checks;

namespace Masterplan.Scenarios;

internal static class ListedChanges
{
    extension(PlanComparison)
    {
        /// <summary>For the changes as `runs show` lists them. Every planned one must be data.</summary>
        public static IEnumerable<string> Differences(RunPreview plan, IReadOnlyList<string> listed)
        {
            plan.Steps.ShouldAllBe(step => step.Verb != "other" && step.SubjectKind != "other");
            var planned = plan.Steps.ToLookup(step => $"{step.Kind}: {step.What}", step => step.Data);
            var changes = listed.Select(line => Read(line, planned[line].FirstOrDefault())).ToList();
            var moved = Evicted(plan.Steps.Select(step => step.Data))
                .Intersect(Evicted(changes.Select(change => change.Data)));
            return PlanComparison.Differences(plan, changes, pod => moved.Contains(WorkloadOf(pod)));
        }
    }

    private static Change Read(string line, ChangeData? planned)
    {
        var parts = line.Split(": ", 2);
        var kind = Enum.Parse<ChangeKind>(parts[0], ignoreCase: true);
        var data = planned ?? parts[1].Split('\'') switch
        {
            ["Evicting pod ", var pod, _, var node, _] => new(Verbs.Evict, Subjects.Pod, pod, node),
            ["Evicting a replica of ", var addOn, _] => new(Verbs.Evict, Subjects.AddOn, addOn),
            ["Scaling Deployment ", var name, " back"] => new(Verbs.ScaleBack, "Deployment", name),
            ["Scaling Deployment ", var name, _] => new(Verbs.ScaleUp, "Deployment", name),
            _ => ChangeSentences.Read(kind, parts[1]),
        };
        return new(kind, parts[1], data);
    }

    private static IEnumerable<string> Evicted(IEnumerable<ChangeData> changes) =>
        from change in changes
        where change is { Verb: Verbs.Evict, Kind: Subjects.Pod }
        select WorkloadOf(change.Name);

    /// <summary>The name of a Deployment's pod ends with two hashes.</summary>
    private static string WorkloadOf(string pod) => string.Join('-', pod.Split('-').SkipLast(2));
}
