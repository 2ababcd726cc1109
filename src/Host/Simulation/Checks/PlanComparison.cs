using Masterplan.Activities.Records;
using Masterplan.Host.Clusters.Plans;

namespace Masterplan.Host.Simulation.Checks;

/// <summary>docs/reference/plan.md lists the changes that no plan can know.</summary>
internal static class PlanComparison
{
    public static IEnumerable<string> Differences(RunPreview plan, IReadOnlyList<Change> recorded)
    {
        var planned = plan.Steps.Select(step => (Line: $"{step.Kind}: {step.What}", step.Data)).ToList();
        var made =
            recorded.Select(one => (Line: $"{ChangeLog.Word(one.Kind)}: {one.What}", one.Data)).ToList();
        return Missing(made, planned).Select(change => $"its plan lacks this change: {change}")
            .Concat(Missing(planned, made).Select(step => $"it has not made this planned change: {step}"));

        IEnumerable<string> Missing(
            List<(string Line, ChangeData Data)> all, List<(string Line, ChangeData)> found) =>
            all.Where(one => IsKnownBefore(plan, one.Data))
                .Select(one => one.Line)
                .Except(found.Select(one => one.Line));
    }

    private static bool IsKnownBefore(RunPreview plan, ChangeData change) => plan.Workflow switch
    {
        _ when change.DependsOnTheMoment => false,
        // The run finds the objects of the backup.
        WorkflowIds.Restore or WorkflowIds.Recovery => IsOfMachine(change),
        WorkflowIds.Teardown => true,
        _ => !change.FreesVolumes,
    };

    private static bool IsOfMachine(ChangeData change) => Subjects.ChangeKindOf(change.Kind) != ChangeKind.Api
        || change is { Verb: Verbs.Create or Verbs.Delete, Kind: Subjects.Instance };
}
