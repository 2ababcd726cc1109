using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Activities.Workflows.Steps;

public abstract partial class DurableActivity
{
    private static readonly StepProperty<IDictionary<string, object>> InputsProperty = new("Inputs");

    // Elsa evaluates inputs again for each attempt, and each branch of a ParallelForEach then sees the last item. So the first are kept.
    static partial void KeepInputs(ActivityExecutionContext context)
    {
        if (context.Get(InputsProperty) is not { } inputs)
        {
            context.Set(InputsProperty, new Dictionary<string, object>(context.ActivityState));
            return;
        }

        foreach (var input in context.ActivityDescriptor.Inputs.Where(input => inputs.ContainsKey(input.Name)))
        {
            // A retired input that the definition leaves out has a state, but no object.
            if (input.ValueGetter(context.Activity) is Input given)
                context.ExpressionExecutionContext.Set(given.MemoryBlockReference(), inputs[input.Name]);
        }
    }

    // Our runtime takes this port itself.
    private bool TakesPortFailed(ActivityExecutionContext context) =>
        this is IMayFail
        && !context.CancellationToken.IsCancellationRequested
        && context.GetDrawnStep().Next.Any(next => next.Port == IMayFail.Port);

    private ValueTask FailAsync(ActivityExecutionContext context, Exception fault)
    {
        context.AddExecutionLogEntry("Warning", fault.Message);
        context.Set(((IMayFail)this).Error, fault.Message, nameof(IMayFail.Error));
        return context.CompleteActivityWithOutcomesAsync(IMayFail.Port);
    }
}
