using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Host.Clusters.Runbooks;

/// <summary>Sentences about what a workflow does after a no.</summary>
internal static class VerdictNotes
{
    public static IEnumerable<string> Stops(IEnumerable<VerdictHandling> steps) =>
        from step in steps
        where step.Stopping.Count > 0
        select $"The run stops if the step '{step.Step}' ends with {Either(step.Stopping)}.";

    public static IEnumerable<string> Untested(IEnumerable<VerdictHandling> steps) =>
        from step in steps
        where step is { StoredIn: not null, IsTested: false } && step.Open.Any()
        let effect = step.Stopping.Count > 0 ? "stops" : "continues"
        select $"The step '{step.Step}' stores its verdict in '{step.StoredIn}', which no decision tests. "
            + $"The run {effect} after {Either(step.Open)}. Connect that port to choose another way.";

    private static string Either(IEnumerable<string> outcomes) =>
        string.Join(" or ", outcomes.Select(outcome => $"'{outcome}'"));
}
