using Masterplan.Operations.Workflows;
using Masterplan.Runtime.Authoring.Verdicts;
using Masterplan.Runtime.Definitions;

namespace Masterplan.Server.Elsa.Definitions.Warnings;

/// <summary>Finds the steps to which lines lead, but which cannot run or cannot get their values.</summary>
internal static class DeadStepWarnings
{
    private static readonly string[] Endings = ["Elsa.End", "Elsa.Finish", "Elsa.Complete", "Elsa.Break", "Masterplan.FailRun"];

    /// <summary>These steps can take several of their ports at once.</summary>
    private static readonly string[] Forks = ["Elsa.FlowFork", "Elsa.RunJavaScript", "Elsa.BulkDispatchWorkflows"];

    public static IEnumerable<StepWarning> Of(WorkflowDrawing drawing, IActivityRegistry registry) =>
        AfterEndings(drawing).Concat(StuckJoins(drawing)).Concat(UnknownOutputs(drawing, registry));

    private static IEnumerable<StepWarning> AfterEndings(WorkflowDrawing drawing) =>
        from step in drawing.Steps
        where step.Previous.Count > 0 && step.Previous.All(line => Endings.Contains(line.Source.Type))
        select new StepWarning(step.Id, $"The step '{step.Name}' never runs, because nothing follows '{step.Previous[0].Source.Name}'.");

    private static IEnumerable<StepWarning> StuckJoins(WorkflowDrawing drawing) =>
        from step in drawing.Steps
        where step.Previous.Count > 1 && WaitsForAll(step)
        let choices = step.Previous.SelectMany(OnlyWayTo).Where(IsChoice).GroupBy(line => line.Source, line => line.Port)
        from choice in choices.Where(ports => ports.Distinct().Count() > 1).Take(1)
        select new StepWarning(
            step.Id,
            $"The step '{step.Name}' waits for all its branches, but '{choice.Key.Name}' takes only one of them. "
                + "Use the mode Stream or Wait all active.");

    private static bool WaitsForAll(DrawnStep step)
    {
        if (step.Type == "Elsa.FlowJoin")
            return DefinitionNodes.Literal(step.Node["mode"]) == "WaitAll";

        var mode = $"{StepTree.Member(step.Node["customProperties"], "mergeMode")}";
        return mode.ToLowerInvariant() is "merge" or "converge";
    }

    /// <summary>The lines that every run takes before this one, back to the nearest other join.</summary>
    private static IEnumerable<DrawnLine> OnlyWayTo(DrawnLine last)
    {
        var seen = new HashSet<DrawnStep> { last.Target };
        for (var line = last; line is not null && seen.Add(line.Source); line = line.Source.Previous is [var only] ? only : null)
            yield return line;
    }

    private static bool IsChoice(DrawnLine line)
    {
        var takesSeveral = Forks.Contains(line.Source.Type) || DefinitionNodes.Literal(line.Source.Node["mode"]) == "MatchAny";
        return line.Port != StepVerdict.Done && !takesSeveral;
    }

    private static IEnumerable<StepWarning> UnknownOutputs(WorkflowDrawing drawing, IActivityRegistry registry)
    {
        var byId = drawing.Steps.Select(step => (Name: step.Id, Step: step));
        var byName = drawing.Steps.Select(step => (Name: $"{step.Node["name"]}", Step: step));
        var steps = byId.Concat(byName).ToLookup(one => one.Name, one => one.Step);
        var warnings =
            from expression in drawing.Expressions
            where expression.IsJavaScript
            from call in expression.OutputCalls
            let fault = FaultOf(steps[call.Step].FirstOrDefault(), call.Output, registry)
            where fault is not null
            select new StepWarning(expression.Step.Id, $"The step '{expression.Step.Name}' reads an output of '{call.Step}', {fault}.");
        return warnings.Distinct();
    }

    private static string? FaultOf(DrawnStep? source, string? output, IActivityRegistry registry)
    {
        if (source is null)
            return "but no step has that name or id";

        // An embedded workflow may be pinned to a version with other outputs.
        if (output is null || registry.Find(source.Type) is not { WorkflowDefinitionId: null } kind)
            return null;

        var known = kind.Outputs.Select(one => one.Name).ToList();
        return known.Contains(output, StringComparer.OrdinalIgnoreCase)
            ? null
            : $"which has no output '{output}'. It has: {string.Join(", ", known.DefaultIfEmpty("none"))}";
    }
}
