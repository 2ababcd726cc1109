using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Json;

namespace Masterplan.Runtime.Definitions.Expressions;

internal sealed class ExpressionEvaluator(JavaScriptEngine javaScript, RuntimeOptions options) : IExpressionEvaluator
{
    public object? Evaluate(Expression expression, Type returnType, ActivityExecutionContext context)
    {
        try
        {
            return expression.Type switch
            {
                "Literal" => ExpressionChecker.LiteralValue(expression.Value, returnType),
                "Object" => ExpressionChecker.ObjectValue(expression.Value as string ?? Values.JsonOf(expression.Value), returnType),
                Expression.Template or Expression.JsonTemplate => TextTemplate.Evaluate(expression, returnType, context),
                "Variable" => Values.To(context.Get((Variable)expression.Value!), returnType),
                "Input" =>
                    Values.To(context.ExpressionInput.TryGetValue((string)expression.Value!, out var value) ? value : null, returnType),
                "JavaScript" => Values.To(RunScript(expression, context), returnType),
                "CSharp" => Values.To(CSharpExpression.Evaluate((string)expression.Value!, context), returnType),
                "Liquid" => Values.To(LiquidTemplate.Render((string)expression.Value!, context, options), returnType),
                _ => throw new ExpressionException($"The expression type '{expression.Type}' is unknown."),
            };
        }
        catch (FormatException e)
        {
            throw new ExpressionException(
                $"The {expression.Type} expression{Shown(expression)} returned a value of the wrong type. {e.Message}", e);
        }
    }

    /// <summary>Inputs are evaluated again after each wait. One such as queue.shift() must take effect once.</summary>
    private object? RunScript(Expression expression, ActivityExecutionContext context)
    {
        var input = context.ActivityDescriptor.Inputs.FirstOrDefault(
            one => one.AutoEvaluate && ReferenceEquals((one.Of(context.Activity) as Input)?.Expression, expression));
        var key = $"Evaluated{input?.Name}";
        if (context.State.Properties?.TryGetValue(key, out var first) == true)
            return first;

        var changes = context.WorkflowExecutionContext.VariableChanges;
        var result = javaScript.Evaluate((string)expression.Value!, context);
        if (input is not null && context.WorkflowExecutionContext.VariableChanges != changes)
            context.SetProperty(key, result);
        return result;
    }

    private static string Shown(Expression expression) =>
        expression is { Type: "JavaScript" or Expression.Template, Value: string text }
            ? $" `{(text.Length > 120 ? text[..120] + "…" : text)}`"
            : "";
}

public sealed class ExpressionException(string message, Exception? inner = null) : RuntimeException(message, inner);

internal sealed class ExpressionChecker(JavaScriptEngine javaScript)
{
    private const string InsteadOfReference =
        " This input takes no references. Choose the expression type Input, Variable or JavaScript for it.";

    public static Expression Literal(JsonNode? value, Type type, string path, DefinitionScope scope)
    {
        var plain = Values.Plain(value);
        var hasReference = plain is string text && ValueReference.In(text).Any();
        Try(() => LiteralValue(plain, type), path, scope, hasReference ? InsteadOfReference : "");
        return new Expression("Literal", plain);
    }

    public static Expression Object(JsonNode? value, Type type, string path, DefinitionScope scope)
    {
        var text = References.Text(value) ?? (value is null ? "" : Values.JsonOf(value));
        Try(() => ObjectValue(text, type), path, scope);
        return new Expression("Object", text);
    }

    public Expression JavaScript(JsonNode? value, string path, DefinitionScope scope)
    {
        var script = References.Text(value) ?? "";
        if (javaScript.SyntaxError(script) is { } error)
            scope.Fault(path, $"This is not JavaScript: {error}");
        return new Expression("JavaScript", script);
    }

    public static Expression Liquid(JsonNode? value, string path, DefinitionScope scope)
    {
        var template = References.Text(value) ?? "";
        if (LiquidTemplate.SyntaxError(template) is { } error)
            scope.Fault(path, $"This is not Liquid: {error}");
        return new Expression("Liquid", template);
    }

    /// <summary>An empty text means no value, except for texts.</summary>
    public static object? LiteralValue(object? value, Type type) => value switch
    {
        "" when type != typeof(string) && type != typeof(object) => null,
        string address when type == typeof(Uri) && ValueReference.In(address).Any() => ValueReference.Outline(address),
        _ => Values.To(value, type),
    };

    public static object? ObjectValue(string text, Type type) =>
        string.IsNullOrWhiteSpace(text) ? null : type == typeof(string) ? text : Values.To(Values.Parse(text), type);

    private static void Try(Func<object?> convert, string path, DefinitionScope scope, string remedy = "")
    {
        try
        {
            convert();
        }
        catch (FormatException e)
        {
            scope.Fault(path, e.Message + remedy);
        }
    }
}
