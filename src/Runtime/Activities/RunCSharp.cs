using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Definitions.Expressions;

namespace Masterplan.Runtime.Activities;

[Activity("Elsa", "Scripting", "Evaluate one C# expression with the workflow's variables and input.", DisplayName = "Run C#")]
public sealed class RunCSharp : CodeActivity<object?>, IReadsDefinition
{
    [Input(Description = "One expression, such as return Variables.Count + 1;", UIHint = InputUIHints.CodeEditor, Options = "csharp")]
    public Input<string?> Script { get; set; } = new(new Expression("Literal", null));

    void IReadsDefinition.Read(JsonObject json, string path, ActivityBuilder builder)
    {
        if (Script.Expression is { Type: "Literal", Value: string script })
            CSharpExpression.Check(script, $"{path}.script.expression.value", builder.Scope);
    }

    protected override void Execute(ActivityExecutionContext context) =>
        context.Set(Result, CSharpExpression.Evaluate(context.Get(Script) ?? "null", context));
}
