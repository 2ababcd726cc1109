using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Definitions;

namespace Masterplan.Runtime.Activities;

[Activity("Elsa", "Primitives", "Assign a value to a workflow variable.")]
public sealed class SetVariable : CodeActivity, IReadsDefinition
{
    [Input(UIHint = InputUIHints.VariablePicker)]
    public Variable Variable { get; set; } = default!;

    public Input<object?> Value { get; set; } = new(new Expression("Literal", null));

    void IReadsDefinition.Read(JsonObject json, string path, ActivityBuilder builder)
    {
        if (builder.Scope.ReadVariable(json["variable"], $"{path}.variable") is { } variable)
            Variable = variable;
    }

    protected override void Execute(ActivityExecutionContext context) => context.Set(Variable, context.Get(Value));
}

[Activity("Elsa", "Composition", "Sets the workflow's output value.")]
public sealed class SetOutput : CodeActivity
{
    [Input(UIHint = InputUIHints.OutputPicker)]
    public Input<string> OutputName { get; set; } = default!;

    public Input<object?> OutputValue { get; set; } = new(new Expression("Literal", null));

    protected override void Execute(ActivityExecutionContext context)
    {
        var (name, value) = (OutputName.Get(context), context.Get(OutputValue));
        if (!context.TrySetWorkflowOutput(name, value) && context.Host is null)
            context.WorkflowExecutionContext.SetOutput(name, value);
    }
}

[Activity("Elsa", "Primitives", "Set the name of the workflow instance to a specified value.")]
public sealed class SetName : CodeActivity
{
    public Input<string> Value { get; set; } = default!;

    protected override void Execute(ActivityExecutionContext context) =>
        context.WorkflowExecutionContext.Instance.Name = context.Get(Value);
}

[Activity("Elsa", "Primitives", "Set the CorrelationId of the workflow to a given value.")]
public sealed class Correlate : CodeActivity
{
    public Input<string> CorrelationId { get; set; } = default!;

    protected override void Execute(ActivityExecutionContext context) =>
        context.WorkflowExecutionContext.Instance.CorrelationId = context.Get(CorrelationId);
}
