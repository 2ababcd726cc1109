using System.Linq.Expressions;
using DynamicExpresso;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Definitions.Expressions.DynamicCSharp;
using Masterplan.Runtime.Json;
using Node = System.Linq.Expressions.Expression;

namespace Masterplan.Runtime.Definitions.Expressions;

/// <summary>A running expression cannot be stopped. It may therefore contain only operations whose cost is bounded.</summary>
internal sealed partial class CSharpExpression : ExpressionVisitor
{
    /// <summary>The parser is recursive, and a stack overflow ends the process.</summary>
    private const int MaxLength = 500;
    private const int MaxCost = 100_000;
    private static readonly Type[] Types = [typeof(object), typeof(string), typeof(decimal), typeof(Guid)];
    private static readonly string[] Methods =
        ["Concat", "Contains", "EndsWith", "IsNullOrEmpty", "Parse", "StartsWith", "Substring", "ToLower", "ToUpper", "Trim"];

    private int _cost;

    public static void Check(string script, string path, DefinitionScope scope)
    {
        try
        {
            Parse(script, scope.Variables, scope.Inputs, null);
        }
        catch (Exception e)
        {
            var known = scope.Variables.Select(variable => variable.Name).Concat(UnknownVariables.Implicit);
            if (DynamicCSharpParser.TryParse(script) is { Variables: var used } && !used.Except(known).Any())
                return;
            scope.Fault(path, $"This C# is not supported: {e.Message.TrimEnd('.')}. Write one simple expression, or use JavaScript.");
        }
    }

    public static object? Evaluate(string script, ActivityExecutionContext context)
    {
        try
        {
            return Compile(script, context)();
        }
        catch (Exception e)
        {
            throw new ExpressionException($"The C# expression `{JavaScriptEngine.Shortened(script)}` failed: {e.Message}", e);
        }
    }

    public override Node? Visit(Node? node)
    {
        if ((_cost += node is ConstantExpression { Value: string text } ? text.Length + 1 : 1) > MaxCost)
            throw new ExpressionException($"Its operations and the characters of its texts exceed {MaxCost}.");
        return node is null || IsAllowed(node) && IsPlain(Nullable.GetUnderlyingType(node.Type) ?? node.Type) ? base.Visit(node)
            : throw new ExpressionException($"'{(node as MethodCallExpression)?.Method.ToString() ?? node.Type.Name}' is not available.");
    }

    /// <summary>C# would compare two values of the type object by reference.</summary>
    protected override Node VisitBinary(BinaryExpression node)
    {
        var visited = base.VisitBinary(node);
        if (visited is not BinaryExpression { NodeType: ExpressionType.Equal or ExpressionType.NotEqual } test
            || (test.Left.Type != typeof(object) && test.Right.Type != typeof(object)))
            return visited;
        Node[] operands = [Node.Convert(test.Left, typeof(object)), Node.Convert(test.Right, typeof(object))];
        var areEqual = Node.Call(typeof(DynamicOperators), nameof(DynamicOperators.AreEqual), null, operands);
        return test.NodeType == ExpressionType.Equal ? areEqual : Node.Not(areEqual);
    }

    /// <summary>An expression that cannot be typed beforehand, such as an index into a list, is evaluated dynamically.</summary>
    private static Func<object?> Compile(string script, ActivityExecutionContext context)
    {
        try
        {
            var variables = context.VisibleBlocks().Select(block => block.Variable);
            return Parse(script, variables, ((Workflow)context.WorkflowContext.Activity).Inputs, context);
        }
        catch (Exception) when (DynamicCSharpParser.TryParse(script) is { Value: var value })
        {
            return () => value(ExpressionGlobals.Of(context, script, typed => typed));
        }
    }

    private static bool IsPlain(Type type) => type.IsPrimitive || Types.Contains(type);

    private static bool IsAllowed(Node node) => node is MethodCallExpression { Method.Name: var name } call
        ? Methods.Contains(name) || name == nameof(ToString) && call.Arguments.Count == 0
        : node is ConstantExpression or UnaryExpression or BinaryExpression or ConditionalExpression or MemberExpression;

    private static Func<object?> Parse(
        string script, IEnumerable<Variable> variables, IEnumerable<ArgumentDefinition> inputs, ActivityExecutionContext? context)
    {
        if (script.Length > MaxLength)
            throw new ExpressionException($"It has more than {MaxLength} characters.");
        // The library's own guard has no limit, and a chain of ?. doubles the tree with each link. Visit replaces that guard.
        var parser = new Interpreter(InterpreterOptions.PrimitiveTypes | InterpreterOptions.SystemKeywords).EnableReflection();
        var code = Rewrite(script);
        var words = Word().Matches(code).Select(word => word.Value).ToHashSet();
        foreach (var variable in variables.Reverse())
            Define($"Variable_{JavaScriptGlobals.Pascal(variable.Name)}", () => context?.Get(variable), variable.Type);
        foreach (var input in inputs)
            Define($"Input_{input.Name}", () => context?.ExpressionInput.AsReadOnly().GetValueOrDefault(input.Name), input.Type);
        var tree = parser.ParseAsExpression<Func<object?>>(code);
        return tree.Update(new CSharpExpression().Visit(tree.Body)!, []).Compile(preferInterpretation: true);

        void Define(string name, Func<object?> read, Type type)
        {
            if (words.Contains(name))
                parser.SetVariable(name, Values.To(read(), type), type);
        }
    }

    /// <summary>The library knows neither <c>return</c> nor interpolation, and needs one identifier for each typed value.</summary>
    private static string Rewrite(string code) => Token().Replace(code, token =>
        token.Groups["template"].Success ? $"({Hole().Replace(token.Groups["template"].Value, Fill)})"
            : token.Groups["global"].Success ? token.Result("${global}_") : token.Groups["literal"].Value);

    private static string Fill(Match hole) => hole.Groups[1].Success ? $"\" + ({Rewrite(hole.Groups[1].Value)}) + \""
        : hole.Length == 2 ? hole.Value[1..] : throw new ExpressionException("Braces in $\"…\" must be paired, and contain no quotes.");

    [GeneratedRegex(
        """^\s*return\b|;\s*$|\$(?<template>"(\\.|[^"\\])*")|(?<literal>"(\\.|[^"\\])*"|'\\?.')|\b(?<global>Variable|Input)s?\.""")]
    private static partial Regex Token();

    [GeneratedRegex("{{|}}|{([^{}]+)}|[{}]")]
    private static partial Regex Hole();

    [GeneratedRegex(@"\w+")]
    private static partial Regex Word();
}
