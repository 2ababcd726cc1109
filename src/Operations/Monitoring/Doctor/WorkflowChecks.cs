using Masterplan.Activities.Health.Findings;
using Masterplan.Operations.Clusters.Runbooks;
using Masterplan.Runtime.Authoring.Verdicts;
using Masterplan.Runtime.Definitions;

namespace Masterplan.Operations.Monitoring.Doctor;

/// <summary>Names the published workflows that stop at an outcome which releases up to 0.4.0 ignored.</summary>
internal static class WorkflowChecks
{
    private const string Check = "workflow";

    public static IEnumerable<Condition> Of(WorkflowDefinition workflow, IWorkflowDefinitions definitions)
    {
        var steps = definitions.Verdicts(workflow.Document)
            .Where(step => step is { Stopping.Count: > 0, Verdict.Outputs.Count: > 0 })
            .ToList();
        if (steps.Count == 0)
            yield break;

        var stops = string.Join(' ', VerdictNotes.Stops(steps));
        var message = $"'{workflow.Name ?? workflow.DefinitionId}': {stops}";
        const string Remedy = "If the run should continue then, connect that port in Studio. "
            + "Otherwise, move the connection from Done to the port of the good outcome.";

        // A line from Done reads as "in any case".
        yield return steps.Exists(step => step.Connects(StepVerdict.Done))
            ? DoctorLine.Warning(Check, message, Remedy)
            : DoctorLine.Ok(Check, message);
    }
}
