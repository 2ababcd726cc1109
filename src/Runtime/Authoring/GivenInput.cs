using Masterplan.Runtime.Authoring.Verdicts;
using Masterplan.Runtime.Json;

namespace Masterplan.Runtime.Authoring;

/// <summary>An input of a step that its definition fills, and where the value comes from.</summary>
public sealed record GivenInput(string Name, string DisplayName)
{
    /// <summary>Empty if the step has not evaluated it.</summary>
    public string Value { get; init; } = "";

    /// <summary>The workflow's inputs that it reads.</summary>
    public IReadOnlyList<string> WorkflowInputs { get; init; } = [];

    /// <summary>Whether it is a variable, or refers to a variable or an output.</summary>
    public bool IsOfEarlierStep { get; init; }

    public static IEnumerable<GivenInput> Of(ActivityExecutionContext step)
    {
        foreach (var descriptor in step.ActivityDescriptor.Inputs)
        {
            if (descriptor.Of(step.Activity) is Input input && input.Expression.Value is not (null or "" or 0 or false))
                yield return Of(step, descriptor, input);
        }
    }

    private static GivenInput Of(ActivityExecutionContext step, InputDescriptor descriptor, Input input)
    {
        var expression = input.Expression;
        var text = expression.Value is Variable ? "" : Values.To<string>(expression.Value)!;
        var isScript = expression.IsScript || descriptor.JsonName == "script";
        var declared = ((Workflow)step.WorkflowContext.Activity).Inputs.Select(argument => argument.Name);
        return new(descriptor.Name, descriptor.DisplayName)
        {
            Value = Values.To<string>(step.InputValues.GetValueOrDefault(input)) ?? "",
            WorkflowInputs = expression.Type == "Input"
                ? [text]
                : [.. declared.Where(name => DrawnExpression.ReadsInput(text, isScript, name))],
            IsOfEarlierStep = expression.Value is Variable || ValueReference.In(text).Any(one => one.Source is "output" or "variable"),
        };
    }
}
