using Elsa.Workflows.Activities;
using Elsa.Workflows.Management;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Activities.Steps;

/// <summary>What a verdict needs from an Elsa server.</summary>
internal static class VerdictContext
{
    public static VerdictHandling GetVerdictHandling(this ActivityExecutionContext context)
    {
        var workflow = context.GetAncestors().Select(parent => parent.Activity).OfType<Workflow>().First();
        var definition = JsonNode.Parse(context.GetRequiredService<IWorkflowSerializer>().Serialize(workflow))!;
        var step = new DrawnStep(definition["root"]!.AsObject()).Find(context.Activity.Id)!;
        return new(step.Node, ((IGivesVerdict)context.Activity).Verdict);
    }

    /// <summary>On Elsa, the workflow's incident strategy alone decides what follows a fault.</summary>
    public static void MakeFaultFinal(this ActivityExecutionContext _)
    {
    }
}
