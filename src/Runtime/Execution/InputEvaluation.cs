using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;

namespace Masterplan.Runtime.Execution;

internal static class InputEvaluation
{
    public static void DeclareVariables(ActivityExecutionContext context)
    {
        if (context.Activity is IVariableContainer container)
            foreach (var variable in container.Variables)
                if (!context.Blocks.ContainsKey(variable.Id))
                    context.WorkflowExecutionContext.Declare(context, variable);
    }

    public static void Evaluate(ActivityExecutionContext context)
    {
        if (context.HasEvaluatedInputs)
            return;
        foreach (var descriptor in context.ActivityDescriptor.Inputs)
        {
            if (!descriptor.IsWrapped || !descriptor.AutoEvaluate || descriptor.Of(context.Activity) is not Input input)
                continue;
            var value = context.Evaluate(input.Expression, input.Type);
            context.InputValues[input] = value;
            if (descriptor.IsSerializable && LogPersistence.KeepsInput(context, descriptor.Name))
                context.ActivityState[descriptor.Name] = descriptor.IsSensitive ? "***"
                    : context.Activity is IHidesSecrets hides ? hides.Shown(descriptor.Name, value) : value;
        }

        context.HasEvaluatedInputs = true;
    }
}
