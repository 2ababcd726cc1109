using Masterplan.Operations.Setup;

namespace Masterplan.Operations.Runs;

/// <summary>A step that has succeeded after failed attempts, with the error of the last one that failed.</summary>
internal sealed record RetriedStep(string Step, string Node, int Attempts, string Error)
{
    private const int MostShown = 3;

    public static IEnumerable<RetriedStep> Among(IEnumerable<RunStep> steps) =>
        from step in steps
        let errors = (step.AttemptErrors ?? []).OfType<string>().ToList()
        where step.Status == "completed" && errors.Count > 0
        select new RetriedStep(step.Name, step.Node, errors.Count + 1, errors[^1]);

    public static IEnumerable<string> Describe(IReadOnlyList<RetriedStep> steps)
    {
        foreach (var step in steps.Take(MostShown))
            yield return $"'{step.Step}' on {step.Node} needed {step.Attempts} attempts. Its last error: {step.Error}";
        if (steps.Count > MostShown)
            yield return $"Retries were also needed in {Plural.Of(steps.Count - MostShown, "other step")}.";
    }
}
