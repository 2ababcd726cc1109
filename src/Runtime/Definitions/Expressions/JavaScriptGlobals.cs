using System.Buffers.Text;
using Jint;
using Jint.Native;
using Jint.Native.Object;
using Jint.Runtime;
using Jint.Runtime.Descriptors;
using Jint.Runtime.Interop;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;

namespace Masterplan.Runtime.Definitions.Expressions;

/// <summary>Elsa's functions for scripts.</summary>
internal static partial class JavaScriptGlobals
{
    public static void Define(Engine engine, ActivityExecutionContext activity, string script)
    {
        DefineHelpers(engine);
        DefineEncodings(engine);
        DefineVariables(engine, activity);
        DefineInputs(engine, activity);
        DefineOutputs(engine, activity, script);
        var workflow = activity.WorkflowExecutionContext.Instance;
        Function(engine, "getWorkflowInstanceId", _ => workflow.Id);
        Function(engine, "getWorkflowDefinitionId", _ => workflow.DefinitionId);
        Function(engine, "getWorkflowDefinitionVersionId", _ => workflow.DefinitionVersionId);
        Function(engine, "getWorkflowDefinitionVersion", _ => workflow.Version);
        Function(engine, "getCorrelationId", _ => FromNullable(workflow.CorrelationId));
        Function(engine, "setCorrelationId", arguments => Do(() => workflow.CorrelationId = Text(arguments, 0)));
        Function(engine, "getWorkflowInstanceName", _ => FromNullable(workflow.Name));
        Function(engine, "setWorkflowInstanceName", arguments => Do(() => workflow.Name = Text(arguments, 0)));
    }

    private static void DefineHelpers(Engine engine)
    {
        Function(
            engine, "toJson",
            arguments => new Jint.Native.Json.JsonSerializer(engine).Serialize(arguments.At(0), JsValue.Undefined, JsValue.Undefined));
        Function(engine, "isNullOrEmpty", arguments => string.IsNullOrEmpty(Text(arguments, 0)) ? JsBoolean.True : JsBoolean.False);
        Function(
            engine, "isNullOrWhiteSpace", arguments => string.IsNullOrWhiteSpace(Text(arguments, 0)) ? JsBoolean.True : JsBoolean.False);
        foreach (var name in new[] { "newGuid", "newGuidString", "getGuidString" })
            Function(engine, name, _ => Guid.NewGuid().ToString());
        foreach (var name in new[] { "newShortGuid", "getShortGuid" })
            Function(engine, name, _ => Base64Url.EncodeToString(Guid.NewGuid().ToByteArray()));
        Function(engine, "parseGuid", arguments => Guid.Parse(Text(arguments, 0) ?? "").ToString());
    }

    /// <summary>Scripts see bytes as an array of numbers.</summary>
    private static void DefineEncodings(Engine engine)
    {
        JsValue Numbers(byte[] bytes) => new JsArray(engine, Array.ConvertAll(bytes, value => (JsValue)(int)value));
        Function(engine, "stringToBase64", arguments => Convert.ToBase64String(Encoding.UTF8.GetBytes(Text(arguments, 0) ?? "")));
        Function(engine, "stringFromBase64", arguments => Encoding.UTF8.GetString(Convert.FromBase64String(Text(arguments, 0) ?? "")));
        Function(engine, "bytesFromString", arguments => Numbers(Encoding.UTF8.GetBytes(Text(arguments, 0) ?? "")));
        Function(engine, "bytesFromBase64", arguments => Numbers(Convert.FromBase64String(Text(arguments, 0) ?? "")));
        Function(engine, "bytesToString", arguments => Encoding.UTF8.GetString(Bytes(arguments.At(0))));
        Function(engine, "bytesToBase64", arguments => Convert.ToBase64String(Bytes(arguments.At(0))));
    }

    private static byte[] Bytes(JsValue value) =>
        value is JsArray items && items.All(item => item.IsNumber() && item.AsNumber() is >= 0 and <= 255)
            ? [.. items.Select(item => (byte)item.AsNumber())]
            : throw new ExpressionException("Bytes are an array of numbers from 0 to 255.");

    public static void DefineOutcomes(Engine engine, Action<List<string>> set)
    {
        Function(engine, "setOutcome", arguments => Do(() => set([Text(arguments, 0) ?? ""])));
        Function(engine, "setOutcomes", arguments => Do(
            () => set([.. Json.Values.Items(JavaScriptEngine.ToPlain(engine, arguments.At(0))).Select(name => name?.ToString() ?? "")])));
    }

    private static void DefineVariables(Engine engine, ActivityExecutionContext activity)
    {
        var variables = new JsObject(engine);
        var seen = new HashSet<string>();
        foreach (var variable in activity.VisibleBlocks().Select(block => block.Variable).Where(variable => seen.Add(variable.Name)))
        {
            JsValue Get() => JavaScriptEngine.FromPlain(engine, Json.Values.Plain(activity.Get(variable)));
            void Set(JsValue value) => activity.Set(variable, JavaScriptEngine.ToPlain(engine, value));
            Accessor(engine, variables, variable.Name, Get, Set);
            Function(engine, "get" + Pascal(variable.Name), _ => Get());
            Function(engine, "set" + Pascal(variable.Name), arguments => Do(() => Set(arguments.At(0))));
        }

        engine.SetValue("variables", variables);
        Function(
            engine, "getVariable",
            arguments => JavaScriptEngine.FromPlain(engine, Json.Values.Plain(activity.GetVariable(Text(arguments, 0) ?? ""))));
        Function(
            engine, "setVariable",
            arguments => Do(() => activity.SetVariable(Text(arguments, 0) ?? "", JavaScriptEngine.ToPlain(engine, arguments.At(1)))));
    }

    private static void DefineInputs(Engine engine, ActivityExecutionContext activity)
    {
        var input = new JsObject(engine);
        var declared = ((Workflow)activity.WorkflowContext.Activity).Inputs.Select(argument => argument.Name);
        foreach (var name in activity.ExpressionInput.Keys.Union(declared))
        {
            JsValue Get() =>
                JavaScriptEngine.FromPlain(
                    engine, Json.Values.Plain(activity.ExpressionInput.TryGetValue(name, out var value) ? value : null));
            Accessor(engine, input, name, Get, _ => throw new ExpressionException($"The workflow input '{name}' cannot be set."));
            var function = "get" + Pascal(name);
            if (!engine.Global.HasOwnProperty(function))
                Function(engine, function, _ => Get());
        }

        engine.SetValue("input", input);
        Function(engine, "getInput", arguments =>
            JavaScriptEngine.FromPlain(
                engine, Json.Values.Plain(activity.ExpressionInput.TryGetValue(Text(arguments, 0) ?? "", out var value) ? value : null)));
    }

    private static void DefineOutputs(Engine engine, ActivityExecutionContext activity, string script)
    {
        var workflow = activity.WorkflowExecutionContext;
        Function(
            engine, "getOutputFrom",
            arguments => JavaScriptEngine.FromPlain(engine, OutputOf(activity, Text(arguments, 0) ?? "", Text(arguments, 1) ?? "Result")));
        var calls = OutputCall().Matches(script).Select(call => call.Value).ToHashSet();
        if (calls.Count > 0)
            foreach (var node in WorkflowGraph.Below(activity.WorkflowContext.ActivityNode))
                foreach (var output in node.Descriptor.Outputs)
                    if ($"get{Words(output.Name)}From{Words(node.Activity.Name ?? node.Activity.Id)}" is var name && calls.Remove(name))
                        Function(engine, name, _ => JavaScriptEngine.FromPlain(engine, OutputOf(activity, node.Activity.Id, output.Name)));
        Function(engine, "getLastResult", _ => JavaScriptEngine.FromPlain(engine, workflow.Outputs.LastResult));
    }

    private static object? OutputOf(ActivityExecutionContext activity, string idOrName, string output)
    {
        var workflow = activity.WorkflowExecutionContext;
        var found = WorkflowGraph.FindBeside(activity.WorkflowContext.ActivityNode, idOrName)
            ?? throw new ExpressionException($"getOutputFrom: the workflow has no activity '{idOrName}'.");
        return workflow.Outputs.ByActivity.TryGetValue(workflow.Graph.KeyOf(found.Activity), out var outputs)
            ? outputs.FirstOrDefault(pair => string.Equals(pair.Key, output, StringComparison.OrdinalIgnoreCase)).Value
            : null;
    }

    /// <summary>Elsa's <c>getResultFromAskForName()</c>, and <c>getOutputFrom('AskForName')</c>.</summary>
    /// <remarks>No word boundary: the text may be JSON, in which escapes such as <c>\n</c> end with a letter.</remarks>
    [GeneratedRegex(@"get[A-Z]\w*From\w*")]
    internal static partial Regex OutputCall();

    private static void Function(Engine engine, string name, Func<JsValue[], JsValue> body) =>
        engine.SetValue(name, new ClrFunction(engine, name, (_, arguments) => body(arguments)));

    private static void Accessor(Engine engine, ObjectInstance target, string name, Func<JsValue> get, Action<JsValue> set) =>
        target.FastSetProperty(name, new GetSetPropertyDescriptor(
            new ClrFunction(engine, name, (_, _) => get()),
            new ClrFunction(engine, name, (_, arguments) => Do(() => set(arguments.At(0)))),
            enumerable: true,
            configurable: false));

    private static JsValue Do(Action action)
    {
        action();
        return JsValue.Undefined;
    }

    private static JsValue FromNullable(string? text) => text is null ? JsValue.Null : text;

    private static string? Text(JsValue[] arguments, int index) =>
        index < arguments.Length && !arguments[index].IsNull() && !arguments[index].IsUndefined() ? arguments[index].ToString() : null;

    private static string Words(string name) => string.Concat(name.Split(' ', '_', '-').Select(Pascal));

    internal static string Pascal(string name) => name.Length == 0 ? name : char.ToUpperInvariant(name[0]) + name[1..];
}
