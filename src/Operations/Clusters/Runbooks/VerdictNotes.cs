using Masterplan.Runtime.Authoring.Verdicts;
using Masterplan.Runtime.Definitions;

namespace Masterplan.Operations.Clusters.Runbooks;

/// <summary>Sentences about what a workflow does after a no.</summary>
internal static class VerdictNotes
{
    /// <summary>Everybody expects a failed request or command to stop its run, so only other stops are named.</summary>
    public static IEnumerable<string> Stops(IEnumerable<VerdictHandling> steps) =>
        from step in steps
        where step.Stopping.Except([IMayFail.Port, .. step.Verdict.WithDone, .. step.Verdict.WithoutDone]).Any()
        select $"The run stops if the step '{step.Step}' ends with {Either(step.Stopping)}.";

    public static IEnumerable<StepWarning> Untested(IEnumerable<VerdictHandling> steps) =>
        from step in steps
        let warning = WarningOf(step)
        where warning is not null
        select new StepWarning(step.StepId, warning);

    private static string? WarningOf(VerdictHandling step)
    {
        var errorsAtDone = step.Verdict.WithDone.Where(port => !step.Connects(port)).ToList();
        if (errorsAtDone.Count > 0 && step is { IsRead: true, IsTested: false } && step.Connects(StepVerdict.Done))
        {
            return $"The step '{step.Step}' takes 'Done' also after {Either(errorsAtDone)}, and no decision tests its status code. "
                + "Move that connection to the port of the good status code.";
        }

        if (!step.Open.Any() || DoubtAbout(step) is not { } doubt)
            return null;

        var effect = step.Stopping.Count > 0 ? "stops" : "continues";
        return $"{doubt} The run {effect} after {Either(step.Open)}. Connect that port to choose another way.";
    }

    private static string? DoubtAbout(VerdictHandling step) => step switch
    {
        { IsTested: false, StoredIn: { } variable } =>
            $"The step '{step.Step}' stores its outcome in '{variable}', which no decision tests.",
        { IsTested: false, IsRead: true } => $"A later step reads the outcome of '{step.Step}', but no decision tests it.",
        { StepBeforeTest: { } early, Stopping.Count: 0 } =>
            $"The step '{early}' runs before a decision tests the outcome of '{step.Step}'.",
        _ => null,
    };

    public static string Either(IEnumerable<string> outcomes) =>
        string.Join(" or ", outcomes.Select(outcome => $"'{outcome}'"));
}
