using System.Text.RegularExpressions;

namespace Masterplan.Host.Simulation.Checks;

/// <summary>docs/reference/plan.md lists the changes that no plan can know.</summary>
internal static partial class PlanComparison
{
    /// <summary>The recorded changes are written as kind and text.</summary>
    public static IEnumerable<string> Differences(RunPreview plan, IReadOnlyList<string> recorded)
    {
        var planned = plan.Steps.Select(step => $"{step.Kind}: {step.What}").ToList();
        var unplanned = recorded.Except(planned).Where(change => IsKnownBefore(plan, change));
        var undone = planned.Except(recorded).Where(step => IsKnownBefore(plan, step));
        return unplanned.Select(change => $"its plan lacks this change: {change}")
            .Concat(undone.Select(step => $"it has not made this planned change: {step}"));
    }

    private static bool IsKnownBefore(RunPreview plan, string change) => plan.Workflow switch
    {
        _ when DependsOnTheMoment().IsMatch(change) => false,
        // The run finds the objects of the backup.
        WorkflowIds.Restore or WorkflowIds.Recovery => !OfObject().IsMatch(change),
        WorkflowIds.Teardown => true,
        // The volumes of a drained node may or may not have left it in time.
        _ => !OfVolumes().IsMatch(change),
    };

    [GeneratedRegex(@"\Aapi: (Stopping instance|Detaching volume) ")]
    private static partial Regex OfVolumes();

    [GeneratedRegex(@"\Aapi: (Evicting|Scaling|Tainting|Untainting|Compacting|Defragmenting|Letting|infra-etcd: reboot lock) ")]
    private static partial Regex DependsOnTheMoment();

    [GeneratedRegex(@"\Aapi: (?!(Creating|Deleting) instance )")]
    private static partial Regex OfObject();
}
