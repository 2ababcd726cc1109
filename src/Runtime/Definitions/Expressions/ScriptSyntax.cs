using Acornima;
using Acornima.Ast;

namespace Masterplan.Runtime.Definitions.Expressions;

/// <summary>Reads a script without running it.</summary>
internal static partial class ScriptSyntax
{
    private static readonly ParserOptions Options = new() { AllowReturnOutsideFunction = true, Tolerant = true };

    /// <summary>JavaScript reads braces at the start as a block, but users mean an object.</summary>
    public static string SourceOf(string script)
    {
        var hasBraces = script.TrimStart().StartsWith('{') && script.TrimEnd().EndsWith('}');
        return hasBraces && TryParse($"({script})") is not null ? $"({script})" : script;
    }

    public static Script? TryParse(string source)
    {
        try
        {
            return new Parser(Options).ParseScript(source);
        }
        catch (Exception e) when (e is ParseErrorException or InsufficientExecutionStackException)
        {
            return null;
        }
    }

    /// <summary>Parents come before their children.</summary>
    public static IEnumerable<Node> NodesOf(Node root)
    {
        var left = new Queue<Node>([root]);
        while (left.TryDequeue(out var node))
        {
            yield return node;
            foreach (var child in node.ChildNodes)
                left.Enqueue(child);
        }
    }

    public static IEnumerable<VariableUse> VariablesOf(string script)
    {
        if (TryParse(SourceOf(script)) is not { } tree)
            return [];

        var nodes = NodesOf(tree).ToList();
        var patterns = nodes.SelectMany(DeclaredBy).OfType<Node>();
        var own = patterns.SelectMany(NodesOf).OfType<Identifier>().Select(one => one.Name).ToHashSet();
        return nodes.SelectMany(node => UsesIn(node, own));
    }

    private static IEnumerable<Node?> DeclaredBy(Node node) => node switch
    {
        VariableDeclarator declarator => [declarator.Id],
        AssignmentExpression { Left: Identifier name } => [name],
        IFunction function => [function.Id, .. function.Params],
        _ => [],
    };

    private static IEnumerable<VariableUse> UsesIn(Node node, HashSet<string> own)
    {
        return node switch
        {
            AssignmentExpression { Left: MemberExpression target } assignment
                when IsContainer(target.Object) && Creates(assignment.Operator) =>
                [new(NameOf(target.Property, target.Computed), VariableAccess.Write)],
            MemberExpression member when IsContainer(member.Object) =>
                [new(NameOf(member.Property, member.Computed), VariableAccess.Read)],
            VariableDeclarator { Id: ObjectPattern pattern } declarator when IsContainer(declarator.Init) =>
                from field in pattern.Properties.OfType<Property>()
                select new VariableUse(NameOf(field.Key, field.Computed), VariableAccess.Read),

            // Under another name, or in Object.assign, the container can get any variable.
            VariableDeclarator or CallExpression when node.ChildNodes.Any(IsContainer) => [new(null, VariableAccess.Write)],
            CallExpression { Callee: Identifier function } call when !own.Contains(function.Name) =>
                UsesInCall(function.Name, call.Arguments is [var first, ..] ? first : null),
            _ => [],
        };

        bool IsContainer(Node? one) => one is Identifier { Name: "variables" } && !own.Contains("variables");
    }

    private static IEnumerable<VariableUse> UsesInCall(string function, Node? argument) => function switch
    {
        "getVariable" => [new(NameOf(argument, isComputed: true), VariableAccess.Read)],
        "setVariable" => [new(NameOf(argument, isComputed: true), VariableAccess.Write)],
        _ when Accessor().IsMatch(function) => [new(function[3..], VariableAccess.Function)],
        _ => [],
    };

    private static bool Creates(Operator assignment) =>
        assignment is Operator.Assignment or Operator.NullishCoalescingAssignment or Operator.LogicalOrAssignment;

    private static string? NameOf(Node? key, bool isComputed) => key switch
    {
        Identifier name when !isComputed => name.Name,
        StringLiteral text => text.Value,
        TemplateLiteral { Quasis: [var only] } => only.Value.Cooked,
        _ => null,
    };

    /// <summary>Such as getTotal, but none of Elsa's own functions.</summary>
    [GeneratedRegex(@"^[gs]et(?!(Input|Outcomes?|LastResult|CorrelationId|GuidString|ShortGuid)$|Workflow|\w+From)[A-Z]")]
    private static partial Regex Accessor();
}

/// <summary>The name is null if the script computes it.</summary>
internal sealed record VariableUse(string? Name, VariableAccess Access);

internal enum VariableAccess
{
    Read,

    /// <summary>It creates a variable that does not exist.</summary>
    Write,

    /// <summary>As in getTotal(), which may also mean an input.</summary>
    Function,
}
