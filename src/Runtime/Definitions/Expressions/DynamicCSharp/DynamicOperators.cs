using System.Collections;
using Microsoft.CSharp.RuntimeBinder;

namespace Masterplan.Runtime.Definitions.Expressions.DynamicCSharp;

internal static class DynamicOperators
{
    private const int LongestText = 100_000;

    /// <summary>From the lowest precedence to the highest.</summary>
    public static readonly string[][] Levels = [["??"], ["||"], ["&&"], ["==", "!="], ["<=", ">=", "<", ">"], ["+", "-"], ["*", "/", "%"]];

    public static DynamicValue Binary(string name, DynamicValue left, DynamicValue right) => name switch
    {
        "??" => globals => left(globals) ?? right(globals),
        "||" => globals => IsTrue(left(globals)) || IsTrue(right(globals)),
        "&&" => globals => IsTrue(left(globals)) && IsTrue(right(globals)),
        "==" => globals => AreEqual(left(globals), right(globals)),
        "!=" => globals => !AreEqual(left(globals), right(globals)),
        _ => globals => Calculate(name, left(globals), right(globals)),
    };

    public static DynamicValue Not(DynamicValue operand) => globals => !IsTrue(operand(globals));

    public static DynamicValue Negate(DynamicValue operand) => globals => -(dynamic?)operand(globals);

    public static bool IsTrue(object? value) => value as bool? ?? throw new ExpressionException($"'{value}' is neither true nor false.");

    public static object? Member(object? target, string name) => target switch
    {
        IDictionary<string, object?> map when map.TryGetValue(name, out var value) => value,
        IDictionary<string, object?> map => throw new ExpressionException($"'{name}' is unknown. Known: {string.Join(", ", map.Keys)}."),
        IDictionary map when map.Contains(name) => map[name],
        string text when name == "Length" => text.Length,
        ICollection list when name is "Count" or "Length" => list.Count,
        _ => throw new ExpressionException($"{target?.GetType().Name ?? "Null"} has no member '{name}'."),
    };

    public static object? Item(object? target, object? index) => (target, index) switch
    {
        (IDictionary<string, object?> or IDictionary, string name) => Member(target, name),
        (IList list, int or long) => list[Convert.ToInt32(index)],
        (string text, int or long) => text[Convert.ToInt32(index)].ToString(),
        _ => throw new ExpressionException($"{target?.GetType().Name ?? "Null"} has no item '{index}'."),
    };

    /// <summary>Compares values, not references, and numbers of any type.</summary>
    public static bool AreEqual(object? left, object? right)
    {
        if (left is null || right is null)
            return left is null && right is null;
        (left, right) = Alike(left, right);
        try
        {
            return (bool)((dynamic?)left == (dynamic?)right);
        }
        catch (RuntimeBinderException)
        {
            return false;
        }
    }

    public static string Bounded(string text) =>
        text.Length <= LongestText ? text : throw new ExpressionException($"Its text would exceed {LongestText} characters.");

    /// <summary>C# has no operator for a decimal and a double.</summary>
    private static (object? Left, object? Right) Alike(object? left, object? right) =>
        (left, right) is (decimal, double) or (double, decimal)
            ? (Json.Values.To<double>(left), Json.Values.To<double>(right))
            : (left, right);

    private static object? Calculate(string name, object? left, object? right)
    {
        (dynamic? a, dynamic? b) = Alike(left, right);
        return name switch
        {
            "<" => a < b,
            ">" => a > b,
            "<=" => a <= b,
            ">=" => a >= b,
            "+" => Add((object?)a, (object?)b),
            "-" => a - b,
            "*" => a * b,
            "/" => a / b,
            _ => a % b,
        };
    }

    private static object? Add(object? left, object? right)
    {
        object? sum = (dynamic?)left + (dynamic?)right;
        return sum is string text ? Bounded(text) : sum;
    }
}
