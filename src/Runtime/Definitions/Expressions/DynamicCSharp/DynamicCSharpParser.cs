namespace Masterplan.Runtime.Definitions.Expressions.DynamicCSharp;

/// <summary>The globals are Variables, Input and the ids of the run.</summary>
internal delegate object? DynamicValue(IReadOnlyDictionary<string, object?> globals);

/// <summary>
/// The C# of the first release: operators, members, indexers and formats over plain data, typed at run time. It calls no methods.
/// DynamicExpresso's late binding cannot replace it: it lacks Variables["Name"] and mixed comparisons, and has no limit of cost.
/// </summary>
internal sealed class DynamicCSharpParser(string text)
{
    private const int MostParts = 500;
    private const string Variables = "Variables";
    private static readonly string[] Globals = [Variables, "Input", "WorkflowInstanceId", "WorkflowDefinitionId", "CorrelationId"];
    private readonly CSharpScanner _scanner = new(text);
    private readonly List<string> _variables = [];
    private int _parts;

    /// <summary>Null if the text is no such expression. <c>Variables</c> lists the names that follow "Variables.".</summary>
    public static (DynamicValue Value, IReadOnlyList<string> Variables)? TryParse(string text)
    {
        var parser = new DynamicCSharpParser(text);
        try
        {
            return (parser.Read(), parser._variables);
        }
        catch (Exception e) when (e is FormatException or OverflowException)
        {
            return null;
        }
    }

    private DynamicValue Read()
    {
        _scanner.TakeWord("return");
        var value = Conditional();
        _scanner.Take(";");
        return _scanner.IsAtEnd ? value : throw new FormatException("More follows the expression.");
    }

    private DynamicValue Conditional()
    {
        var test = Binary(0);
        if (!_scanner.Take("?"))
            return test;
        var whenTrue = Conditional();
        _scanner.Demand(":");
        var whenFalse = Conditional();
        return globals => DynamicOperators.IsTrue(test(globals)) ? whenTrue(globals) : whenFalse(globals);
    }

    private DynamicValue Binary(int level)
    {
        if (level == DynamicOperators.Levels.Length)
            return Unary();
        var left = Binary(level + 1);
        while (Array.Find(DynamicOperators.Levels[level], _scanner.Take) is { } name)
            left = DynamicOperators.Binary(name, left, Binary(level + 1));
        return left;
    }

    private DynamicValue Unary()
    {
        CountPart();
        if (_scanner.Take("!"))
            return DynamicOperators.Not(Unary());
        if (_scanner.Take("-"))
            return DynamicOperators.Negate(Unary());
        var value = Primary();
        for (; Access(value) is { } inner; CountPart())
            value = inner;
        return value;
    }

    /// <summary>Null if neither a member nor an index follows.</summary>
    private DynamicValue? Access(DynamicValue owner)
    {
        if (_scanner.Take("["))
        {
            var index = Conditional();
            _scanner.Demand("]");
            return globals => DynamicOperators.Item(owner(globals), index(globals));
        }

        var allowsNull = _scanner.Take("?.");
        if (!allowsNull && !_scanner.Take("."))
            return null;
        var name = _scanner.Name();
        return globals => owner(globals) is var value && value is null && allowsNull ? null : DynamicOperators.Member(value, name);
    }

    private DynamicValue Primary()
    {
        if (_scanner.Take("("))
        {
            var inner = Conditional();
            _scanner.Demand(")");
            return inner;
        }

        if (_scanner.Take("$\""))
            return Interpolated();
        return _scanner.TryConstant(out var constant) ? _ => constant : Global(_scanner.Name());
    }

    private DynamicValue Global(string name)
    {
        if (!Globals.Contains(name))
            throw new FormatException($"'{name}' is unknown.");
        if (name != Variables || !_scanner.Take("."))
            return globals => globals[name];
        var variable = _scanner.Name();
        _variables.Add(variable);
        return globals => DynamicOperators.Member(globals[name], variable);
    }

    private DynamicValue Interpolated()
    {
        var parts = new List<DynamicValue>();
        while (true)
        {
            var (piece, isLast) = _scanner.Piece();
            parts.Add(_ => piece);
            if (isLast)
                return globals => parts.Aggregate("", (joined, part) => DynamicOperators.Bounded(joined + part(globals)));
            var value = Conditional();
            var format = _scanner.Format();
            parts.Add(globals => string.Format(CultureInfo.InvariantCulture, format, value(globals)));
        }
    }

    /// <summary>The limit keeps the parser from overflowing the stack.</summary>
    private void CountPart()
    {
        if (++_parts > MostParts)
            throw new FormatException($"It has more than {MostParts} parts.");
    }
}
