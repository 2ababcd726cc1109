using Elsa.Workflows.Activities;
using Elsa.Workflows.Management;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Activities.Workflows.Steps;

/// <summary>What a verdict needs from an Elsa server.</summary>
internal static class VerdictContext
{
    public static VerdictHandling GetVerdictHandling(this ActivityExecutionContext context) =>
        new(context.GetDrawnStep(), ((IGivesVerdict)context.Activity).Verdict);

    public static DrawnStep GetDrawnStep(this ActivityExecutionContext context)
    {
        var workflow = context.GetAncestors().Select(parent => parent.Activity).OfType<Workflow>().First();
        var definition = JsonNode.Parse(context.GetRequiredService<IWorkflowSerializer>().Serialize(workflow))!;
        return new WorkflowDrawing(definition.AsObject()).Steps.First(step => step.Id == context.Activity.Id);
    }

    /// <summary>On Elsa, the workflow's incident strategy alone decides what follows a fault.</summary>
    public static void MakeFaultFinal(this ActivityExecutionContext _)
    {
    }

    /// <summary>On Elsa, another branch can cancel any step.</summary>
    public static void MarkAsStop(this ActivityExecutionContext _)
    {
    }
}
