using Acornima;
using Jint;
using Jint.Native;
using Jint.Native.Function;
using Jint.Native.Json;
using Jint.Native.Object;
using Jint.Runtime;
using Jint.Runtime.Interop;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Json;
using Script = Acornima.Ast.Script;

namespace Masterplan.Runtime.Definitions.Expressions;

/// <summary>Uses a new engine for each script, without access to .NET, and limits time, memory and recursion.</summary>
internal sealed class JavaScriptEngine(RuntimeOptions options)
{
    private const int MaxPrepared = 4096;
    private const double LargestWhole = 9_007_199_254_740_992;

    /// <summary>Deeper JSON would overflow the stack of its parser, which ends the process.</summary>
    private const int MaxDepth = 60;
    private const int MaxValues = 1_000_000;
    private readonly ConcurrentDictionary<string, Prepared<Script>> _prepared = new();

    public string? SyntaxError(string script)
    {
        try
        {
            Prepare(script);
            return null;
        }
        catch (Exception e) when (e is ParseErrorException or ScriptPreparationException)
        {
            return (e.InnerException ?? e).Message;
        }
    }

    public object? Evaluate(string script, ActivityExecutionContext context, Action<List<string>>? setOutcomes = null)
    {
        using var engine = new Engine(limits => limits
            .TimeoutInterval(options.ScriptTimeout)
            .LimitMemory(options.ScriptMemory)
            .LimitRecursion(options.ScriptRecursion)
            .MaxStatements(1_000_000)
            .CancellationToken(context.CancellationToken)
            .Strict(false));
        try
        {
            LimitTexts(engine);
            JavaScriptGlobals.Define(engine, context, script);
            if (setOutcomes is not null)
                JavaScriptGlobals.DefineOutcomes(engine, setOutcomes);
            return ToPlain(engine, engine.Evaluate(Prepare(script)));
        }
        catch (Exception e) when (e is JintException or TimeoutException or ParseErrorException or ScriptPreparationException)
        {
            throw new ExpressionException($"The JavaScript expression `{Shortened(script)}` failed: {Reason(e)}", e);
        }
    }

    internal static object? ToPlain(Engine engine, JsValue value)
    {
        if (value.IsNull() || value.IsUndefined())
            return null;
        if (value.IsBoolean())
            return value.AsBoolean();
        if (value.IsString())
            return value.AsString();
        if (value.IsNumber() && value.AsNumber() is var number)
            return Math.Floor(number) == number && Math.Abs(number) < LargestWhole ? (long)number : (object)number;
        CheckSize(value);
        var json = new Jint.Native.Json.JsonSerializer(engine).Serialize(value, JsValue.Undefined, JsValue.Undefined);
        return json.IsString() ? RuntimeJson.Deserialize<object>(json.AsString()) : null;
    }

    internal static JsValue FromPlain(Engine engine, object? value) => value switch
    {
        null => JsValue.Null,
        string text => text,
        bool flag => flag ? JsBoolean.True : JsBoolean.False,
        int or long or double or float or short or byte => JsNumber.Create(Convert.ToDouble(value)),
        _ => new JsonParser(engine).Parse(Values.JsonOf(value)),
    };

    private static void CheckSize(JsValue value)
    {
        var left = new Stack<(JsValue Value, int Depth)>([(value, 1)]);
        for (var seen = 0; left.TryPop(out var next); seen++)
        {
            if (next.Depth > MaxDepth || seen > MaxValues)
                throw new ExpressionException(
                    next.Depth > MaxDepth ? $"Its value is nested deeper than {MaxDepth} levels, or contains itself."
                        : $"Its value has more than {MaxValues} parts.");
            if (next.Value is ObjectInstance parent and not Function)
                foreach (var (_, property) in parent.GetOwnProperties())
                    if (property.Value is ObjectInstance child)
                        left.Push((child, next.Depth + 1));
        }
    }

    /// <summary>These functions create long texts in one step, before the engine measures its memory.</summary>
    private void LimitTexts(Engine engine)
    {
        var prototype = engine.GetValue("String").AsObject().Get("prototype").AsObject();
        foreach (var name in new[] { "repeat", "padStart", "padEnd" })
        {
            var original = prototype.Get(name);
            prototype.FastSetDataProperty(name, new ClrFunction(engine, name, (self, arguments) =>
            {
                var length = TypeConverter.ToNumber(arguments.At(0)) * (name == "repeat" ? TypeConverter.ToString(self).Length : 1);
                if (length * sizeof(char) > options.ScriptMemory)
                    throw new ExpressionException(
                        $"`{name}` would create a text of {length:0} characters, which exceeds the memory limit.");
                return engine.Call(original, self, arguments);
            }));
        }
    }

    private static string Reason(Exception e) => e switch
    {
        TimeoutException => "it ran longer than allowed.",
        MemoryLimitExceededException => "it used more memory than allowed.",
        RecursionDepthOverflowException => "it exceeded the recursion limit.",
        StatementsCountOverflowException => "it executed more statements than allowed.",
        _ => e.Message,
    };

    internal static string Shortened(string script) => script.Length > 200 ? script[..200] + "…" : script;

    private Prepared<Script> Prepare(string script)
    {
        if (_prepared.TryGetValue(script, out var known))
            return known;
        // JavaScript reads braces at the start as a block, but users mean an object.
        var text = script.TrimStart().StartsWith('{') && script.TrimEnd().EndsWith('}') ? $"({script})" : script;
        Prepared<Script> prepared;
        try
        {
            prepared = Engine.PrepareScript(text);
        }
        catch (Exception e) when (text != script && e is ParseErrorException or ScriptPreparationException)
        {
            prepared = Engine.PrepareScript(script);
        }

        if (_prepared.Count < MaxPrepared)
            _prepared[script] = prepared;
        return prepared;
    }
}
