using Masterplan.Activities.Clusters.Records;
using Masterplan.Operations.Plans;

namespace Masterplan.Simulator.Checks;

/// <summary>docs/reference/plan.md lists the changes that no plan can know.</summary>
internal static class PlanComparison
{
    /// <param name="plan">The dry run.</param>
    /// <param name="recorded">The changes of the run.</param>
    /// <param name="isPassing">Whether a pod began after the plan, or ended before its drain.</param>
    /// <param name="excuses">Notes the excuses that were needed.</param>
    public static IEnumerable<string> Differences(
        RunPreview plan, IReadOnlyList<Change> recorded, Func<string, bool> isPassing, Excuses? excuses = null)
    {
        excuses ??= new();
        var planned = plan.Steps.Select(step => (step.What, step.Data)).ToList();
        var made = recorded.Select(change => (change.What, change.Data)).ToList();
        var all = made.ConvertAll(change => change.Data);
        return Missing(made, planned).Select(change => $"its plan lacks this change: {change}")
            .Concat(Missing(planned, made).Select(step => $"it has not made this planned change: {step}"));

        IEnumerable<string> Missing(
            List<(string What, ChangeData Data)> wanted, List<(string What, ChangeData Data)> found) => wanted
            .ExceptBy(found.Select(one => KeyOf(one.Data)), one => KeyOf(one.Data))
            .Where(one => !IsExcused(one.Data))
            .Select(one => one.What);

        bool IsExcused(ChangeData change) =>
            excuses.Allow(Excuse.Bookkeeping, IsBookkeeping(plan, change))
            || excuses.Allow(Excuse.RestoredObjects, plan.Workflow is WorkflowIds.Restore or WorkflowIds.Recovery && !IsOfMachine(change))
            || excuses.Allow(Excuse.MovedPods, FollowsScheduler(change, all, isPassing));
    }

    /// <summary>A plan files a stray instance or member under the cluster, and not under its name.</summary>
    private static ChangeData KeyOf(ChangeData change) =>
        Subjects.IsNamedAsNode(change.Kind) ? change with { Node = null } : change;

    private static bool IsBookkeeping(RunPreview plan, ChangeData change) =>
        change.Kind == Subjects.RebootLock
        || change.Verb is Verbs.Taint or Verbs.Untaint or Verbs.Compact or Verbs.Defragment or Verbs.Disarm
        || (change.ServesSnapshots && change.Verb is Verbs.Delete or Verbs.Release)
        || (change.FreesVolumes && plan.Workflow is not (WorkflowIds.Teardown or WorkflowIds.Restore or WorkflowIds.Recovery));

    /// <summary>Whether the change depends on the place of a pod that the run itself has moved.</summary>
    private static bool FollowsScheduler(
        ChangeData change, List<ChangeData> made, Func<string, bool> isPassing)
    {
        if (change is { Verb: Verbs.Evict, Kind: Subjects.AddOn })
            return made.Exists(other => other.Verb == Verbs.Cordon || RollsOut(other, change.Name));
        if (change.Verb == Verbs.Evict)
            return isPassing(change.Name);
        if (change.Verb is not (Verbs.ScaleUp or Verbs.ScaleBack))
            return false;

        var evicted = made.FindAll(other =>
            other.Verb == Verbs.Evict && other.Name.StartsWith($"{change.Name}-", StringComparison.Ordinal));
        return evicted.Count > 1 || evicted.Exists(pod => isPassing(pod.Name));
    }

    private static bool RollsOut(ChangeData change, string addOn) =>
        change.Verb is Verbs.Apply or Verbs.Restart
        && (change.Kind == "Deployment" || change.Name.Contains("/deployments/", StringComparison.Ordinal))
        && change.Name.Split('/')[^1] == addOn;

    private static bool IsOfMachine(ChangeData change) => Subjects.ChangeKindOf(change.Kind) != ChangeKind.Api
        || change is { Verb: Verbs.Create or Verbs.Delete, Kind: Subjects.Instance };
}
