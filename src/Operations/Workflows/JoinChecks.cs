using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Operations.Workflows;

/// <summary>As in Elsa, a join without a mode cancels its slower branches. That must not cut off a change of a cluster unnoticed.</summary>
internal static class JoinChecks
{
    public const string JoinType = "Elsa.FlowJoin";

    public static IEnumerable<(JsonObject Step, string Reason)> Faults(JsonObject document, CalledWorkflow called)
    {
        if (!DefinitionNodes.All(document["root"]).Any(LacksMode))
            yield break;

        foreach (var join in new WorkflowDrawing(document).Steps.Where(step => LacksMode(step.Node)))
        {
            var changing = BranchesOf(join).SelectMany(step => step.Tree).FirstOrDefault(MayChangeCluster);
            if (changing is null)
                continue;

            yield return (join.Node, $"The join has no 'mode', so it would cancel the step '{changing.Name}' if another branch is faster. "
                + "That step may change a cluster. Set 'mode' to WaitAllActive, or to WaitAny if you want that race.");
        }

        bool MayChangeCluster(DrawnStep step) =>
            StepReach.WithCalled(step.Node, called).Any(reached => reached is null || StepReach.MayChangeCluster(reached));
    }

    private static bool LacksMode(JsonObject step)
    {
        var expression = StepTree.Member(step["mode"], "expression");
        return $"{step["type"]}" == JoinType && $"{StepTree.Member(expression, "value")}".Length == 0;
    }

    /// <summary>The steps that lead to the join, except those that have ended on every way to it.</summary>
    private static IEnumerable<DrawnStep> BranchesOf(DrawnStep join)
    {
        var earlier = Before(join, without: join);
        var starts = earlier.Where(step => step.Previous.Count == 0).ToHashSet();
        if (join.Previous.Count < 2)
            return [];
        if (starts.Count == 0)
            return earlier;

        return earlier.Where(step => Before(join, without: step).Any(starts.Contains));
    }

    private static List<DrawnStep> Before(DrawnStep join, DrawnStep without)
    {
        var seen = new HashSet<DrawnStep> { join, without };
        List<DrawnStep> found = [join];
        for (var next = 0; next < found.Count; next++)
            found.AddRange([.. found[next].Previous.Select(line => line.Source).Where(seen.Add)]);

        return found[1..];
    }
}
