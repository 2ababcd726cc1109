using Masterplan.Activities.Clusters.Plans;
using Masterplan.Activities.Workflows.Runbooks;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Operations.Workflows;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Previews;

namespace Masterplan.Operations.Plans;

/// <summary>Writes the steps of a walk into a preview. Shipped workflows are drawn so that their plans need no missing output.</summary>
internal class PlanVisitor(Preview preview, Release release, CancellationToken cancellationToken) : IStepVisitor
{
    protected Preview Preview => preview;

    protected CancellationToken CancellationToken => cancellationToken;

    protected StepPreviews Steps => field ??= new(preview, cancellationToken)
    {
        MissingOutputOf = context => IsShipped(context.WorkflowExecutionContext.DefinitionId) ? null : context.MissingOutput,
    };

    public virtual Task VisitAsync(ActivityExecutionContext context, VisitedStep step)
    {
        context.AssumesOutputs = context.Activity is RunCommand or RunJob or ISucceedsInPreview;
        return Steps.VisitAsync(context, step.Title, Describe(step));
    }

    public void Warn(string warning) => preview.Warnings.Enqueue(warning);

    public void GiveUp(VisitedStep step, string reason) =>
        Steps.GiveUp(Describe(step), reason, IsShipped(step.Workflow) ? null : step.MissingOutput);

    public virtual void Guess(VisitedStep step, string missingOutput)
    {
        if (!IsShipped(step.Workflow))
            Warn($"The plan lacks {missingOutput}. A run may take another way at '{step.Title}'.");
    }

    private static string Describe(VisitedStep step) => $"'{step.Title}' ({step.Type}) of '{step.Workflow}'";

    private bool IsShipped(string workflow) => release.Find(workflow) is not null;
}
