using Masterplan.Runtime.Activities.Http;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Json;

namespace Masterplan.Runtime.Activities;

[Activity("Elsa", "Composition", "Signals the current composite activity to complete itself as a whole.")]
public sealed class Complete : Activity, ITerminal
{
    [Input(UIHint = InputUIHints.OutcomePicker)]
    public Input<object?> Outcomes { get; set; } = new(new Expression("Literal", null));

    protected override async ValueTask ExecuteAsync(ActivityExecutionContext context)
    {
        var outcomes = Values.Items(context.Get(Outcomes)).Select(outcome => outcome?.ToString() ?? "").Where(outcome => outcome.Length > 0)
            .ToArray();
        await context.CompleteActivityAsync();
        if (!await FramedDrawing.TryEndAsync(context, context.WorkflowContext))
            await context.WorkflowContext.CompleteActivityAsync(outcomes.Length == 0 ? null : new Outcomes(outcomes));
    }
}

[Activity("Elsa", "Primitives", "Mark the workflow as finished.")]
public sealed class Finish : Activity, ITerminal
{
    protected override async ValueTask ExecuteAsync(ActivityExecutionContext context)
    {
        await context.CompleteActivityAsync();
        if (!await FramedDrawing.TryEndAsync(context, context.WorkflowExecutionContext.RootContext))
            context.WorkflowExecutionContext.FinishReason = FinishReason.Finished;
    }
}

[Activity("Elsa", "Primitives", "Faults the workflow.")]
public sealed class Fault : Activity
{
    public Input<string> Code { get; set; } = new("0");

    public Input<string> Category { get; set; } = new("General");

    public Input<string> FaultType { get; set; } = new("System");

    public Input<string?> Message { get; set; } = new(new Expression("Literal", null));

    protected override void Execute(ActivityExecutionContext context) =>
        throw new FaultException(
            context.Get(Code) ?? "0", context.Get(Category) ?? "General", context.Get(FaultType) ?? "System",
            new HttpValues(context, secrets: null).Text(Message));
}

/// <summary>A step can end its drawing, but not the frame around it.</summary>
file static class FramedDrawing
{
    /// <summary>False if the workflow has no frame.</summary>
    public static async ValueTask<bool> TryEndAsync(
        ActivityExecutionContext step, ActivityExecutionContext workflow)
    {
        if (workflow.Activity is not Workflow { Frame: not null, Root: var root })
            return false;

        if (step.FindParent(parent => parent.Activity == root) is { } drawing)
            await drawing.CompleteActivityAsync();
        return true;
    }
}
