using Acornima;
using Acornima.Ast;
using Jint;
using Jint.Native;
using Masterplan.Runtime.Json;

namespace Masterplan.Runtime.Definitions.Expressions;

/// <summary>
/// A date variable is a Date, as in Elsa. Published scripts treat it as its ISO text,
/// so it also prints and compares as that text, and has the methods of a string.
/// </summary>
internal static partial class ScriptDates
{
    private static readonly Prepared<Script> Support = Engine.PrepareScript("""
        class __Date extends Date {
            #text; #time;
            constructor(text, time) { super(time); this.#text = text; this.#time = time; }
            toString() { return this.getTime() === this.#time ? this.#text : this.toISOString(); }
            toJSON() { return this.toString(); }
            get length() { return this.toString().length; }
        }
        for (const name of Object.getOwnPropertyNames(String.prototype))
            if (!(name in __Date.prototype)) __Date.prototype[name] = String.prototype[name];

        function __date(text, time) { return new __Date(text, time); }
        function __compare(a, b, test) {
            if (a instanceof __Date && b instanceof __Date) return test(+a, +b);
            if (a instanceof __Date && typeof b === 'string') return test(`${a}`, b);
            return test(a, b instanceof __Date && typeof a === 'string' ? `${b}` : b);
        }
        """);

    public static bool AreIn(Type type) =>
        type == typeof(DateTime) || type == typeof(DateTimeOffset) || Array.Exists(type.GenericTypeArguments, AreIn);

    public static void Define(Engine engine) => engine.Execute(Support);

    public static JsValue Create(Engine engine, string text) =>
        engine.Call(engine.GetValue("__date"), text, Values.To<DateTimeOffset>(text).ToUnixTimeMilliseconds());

    /// <summary>In JavaScript, a Date is neither before nor after a text. Each comparison therefore becomes a call.</summary>
    public static string WithComparisons(string source, Script tree)
    {
        var edits = new List<(int Start, int Length, string Text)>();
        foreach (var test in ScriptSyntax.NodesOf(tree).OfType<BinaryExpression>().Where(MayCompareDates))
        {
            var sign = Sign().Match(source, test.Left.End).Groups["sign"];
            edits.Add((test.Start, 0, " __compare("));
            edits.Add((sign.Index, sign.Length, ","));
            edits.Add((test.End, 0, $", (a, b) => a {sign} b)"));
        }

        var text = new StringBuilder(source);
        foreach (var (start, length, replacement) in edits.OrderByDescending(edit => (edit.Start, edit.Length)))
            text.Remove(start, length).Insert(start, replacement);
        return text.ToString();
    }

    private static bool MayCompareDates(BinaryExpression test) =>
        test.Operator is Operator.Equality or Operator.Inequality or Operator.StrictEquality or Operator.StrictInequality
            or Operator.LessThan or Operator.LessThanOrEqual or Operator.GreaterThan or Operator.GreaterThanOrEqual
        && test.Right is not (NumericLiteral or MemberExpression { Property: Identifier { Name: "length" } });

    [GeneratedRegex(@"\G(?>[\s\uFEFF)]|//.*|/\*[\s\S]*?\*/)*(?<sign>[<>]=?|[!=]==?)")]
    private static partial Regex Sign();
}
