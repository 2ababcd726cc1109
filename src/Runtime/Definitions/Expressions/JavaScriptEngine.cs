using Acornima;
using Jint;
using Jint.Runtime;
using Jint.Runtime.Interop;
using Masterplan.Runtime.Authoring;
using Script = Acornima.Ast.Script;

namespace Masterplan.Runtime.Definitions.Expressions;

/// <summary>Uses a new engine for each script, without access to .NET, and limits time, memory and recursion.</summary>
internal sealed class JavaScriptEngine(RuntimeOptions options)
{
    private const int MaxPrepared = 4096;
    private readonly ConcurrentDictionary<(string Script, bool HasDates), Prepared<Script>> _prepared = new();

    public string? SyntaxError(string script)
    {
        try
        {
            Prepare(script, hasDates: false);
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
            var hasDates = context.VisibleBlocks().Any(block => ScriptDates.AreIn(block.Variable.Type));
            if (hasDates)
                ScriptDates.Define(engine);

            var values = new ScriptValues(engine, options.ScriptMemory) { Dictionaries = ScriptMembers.Define(engine, script) };
            var variables = new ScriptVariables(engine, values, context);
            JavaScriptGlobals.Define(engine, values, variables, context, script);
            if (setOutcomes is not null)
                JavaScriptGlobals.DefineOutcomes(engine, values, setOutcomes);

            var result = values.ToPlain(engine.Evaluate(Prepare(script, hasDates)));
            variables.StoreChanges();
            return result;
        }
        catch (Exception e) when (e is JintException or TimeoutException or ParseErrorException or ScriptPreparationException)
        {
            throw new ExpressionException($"The JavaScript expression `{Shortened(script)}` failed: {Reason(e)}", e);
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

    private Prepared<Script> Prepare(string script, bool hasDates)
    {
        if (_prepared.TryGetValue((script, hasDates), out var known))
            return known;

        var source = ScriptSyntax.SourceOf(script);
        if (hasDates && ScriptSyntax.TryParse(source) is { } tree)
            source = ScriptDates.WithComparisons(source, tree);

        var prepared = Engine.PrepareScript(source);
        if (_prepared.Count < MaxPrepared)
            _prepared[(script, hasDates)] = prepared;
        return prepared;
    }
}
