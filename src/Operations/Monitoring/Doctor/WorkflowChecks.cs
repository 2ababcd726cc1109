using Masterplan.Activities.Health.Findings;
using Masterplan.Operations.Clusters.Runbooks;
using Masterplan.Runtime.Authoring.Verdicts;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Definitions.Assemblies;

namespace Masterplan.Operations.Monitoring.Doctor;

internal static class WorkflowChecks
{
    private const string Check = "workflow";

    public static IEnumerable<Condition> Of(ActivityFolder folder)
    {
        foreach (var fault in folder.Faults)
            yield return DoctorLine.Warning("activities", fault, "Until then, the workflows that use its activities cannot run.");

        const string Layout = "Publish each project into that folder, or into a direct subfolder.";
        if (folder.Descriptors.Any())
            yield return DoctorLine.Ok("activities", $"Loaded: {string.Join(", ", folder.Descriptors.Select(one => one.TypeName))}.");
        else if (folder is { IsSet: true, Faults: [] })
            yield return DoctorLine.Warning("activities", "The folder MASTERPLAN_ACTIVITIES has no assembly with an activity.", Layout);
    }

    /// <summary>Names a published workflow that stops at an outcome which releases up to 0.4.0 ignored.</summary>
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
