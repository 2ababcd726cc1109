using Masterplan.Activities.Records;
using Masterplan.Host.Clusters.Plans;
using Masterplan.Host.Simulation.Checks;

namespace Masterplan.Scenarios;

internal static class ListedChanges
{
    extension(PlanComparison)
    {
        /// <summary>For the changes as `runs show` lists them. Every planned one must be data.</summary>
        public static IEnumerable<string> Differences(RunPreview plan, IReadOnlyList<string> listed)
        {
            plan.Steps.ShouldAllBe(step => step.Verb != "other" && step.SubjectKind != "other");
            var changes = listed.Select(line => line.Split(": ", 2))
                .Select(parts => new Change(Enum.Parse<ChangeKind>(parts[0], ignoreCase: true), parts[1]));
            return PlanComparison.Differences(plan, changes.ToList());
        }
    }
}
