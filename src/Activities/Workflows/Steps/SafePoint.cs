namespace Masterplan.Activities.Workflows.Steps;

/// <summary>Makes a cancel or a pause wait while the run must not stop. Only our runtime reads these workflow properties.</summary>
internal static class SafePoint
{
    private static readonly StepProperty<string> Hold = new("CancelHold");
    private static readonly StepProperty<string> Requested = new("CancelRequested");

    /// <summary>Done once the hold is stored. Until then, the step must return the wait and change nothing.</summary>
    public static Progress Leave(ActivityExecutionContext context, string reason, string waiting)
    {
        if (Has(context, Hold))
            return Progress.Done;

        context.WorkflowExecutionContext.Set(Hold, reason);
        return Progress.NotYet(waiting, TimeSpan.Zero);
    }

    public static bool IsLeft(ActivityExecutionContext context) => Has(context, Hold);

    public static bool IsAwaited(ActivityExecutionContext context) => Has(context, Requested);

    /// <summary>A waiting cancel takes effect after the current attempt.</summary>
    public static void Reach(ActivityExecutionContext context)
    {
        if (Has(context, Hold))
            context.WorkflowExecutionContext.Set(Hold, "");
    }

    private static bool Has(ActivityExecutionContext context, StepProperty<string> property) =>
        context.WorkflowExecutionContext.Get(property) is { Length: > 0 };
}
