using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Definitions.Expressions;

namespace Masterplan.Runtime.Activities;

internal sealed class SharedValues : ISharedValues
{
    public bool AreUsedBelow(ActivityExecutionContext context) =>
        WorkflowGraph.Below(context.ActivityNode)
            .Any(step => Stores(step) || ReadsOutput(step) || OutputPath.In(step).Any() || MayHide(step, context));

    private static bool Stores(ActivityNode step) =>
        step.Activity is SetVariable or RunJavaScript or RunCSharp
        || step.Descriptor.Outputs.Any(output => output.Of(step.Activity) is Output { Target: not null });

    private static bool ReadsOutput(ActivityNode step) => step.Descriptor.Inputs
        .Select(input => input.Of(step.Activity))
        .OfType<Input>()
        .Any(input => input.Expression.IsScript && IsAboutOutput($"{input.Expression.Value}"));

    private static bool IsAboutOutput(string script) =>
        JavaScriptGlobals.OutputCall().IsMatch(script) || script.Contains("LastResult") || script.Contains("Output.");

    /// <summary>The scripts of these steps are not among their inputs.</summary>
    private static bool MayHide(ActivityNode step, ActivityExecutionContext context) =>
        step.Activity is Switch or FlowSwitch or WorkflowDefinitionActivity && context.WorkflowExecutionContext.Graph.RecordsOutputs;
}
