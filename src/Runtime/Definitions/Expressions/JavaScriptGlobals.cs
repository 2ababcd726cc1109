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
    public static void Define(
        Engine engine, ScriptValues values, ScriptVariables variables, ActivityExecutionContext activity, string script)
    {
        DefineHelpers(engine);
        DefineEncodings(engine);
        DefineVariables(engine, variables);
        DefineInputs(engine, values, activity);
        DefineOutputs(engine, values, activity, script);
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
        JsValue Numbers(byte[] bytes) => ScriptValues.NumbersOf(engine, bytes);
        Function(engine, "stringToBase64", arguments => Convert.ToBase64String(Encoding.UTF8.GetBytes(Text(arguments, 0) ?? "")));
        Function(engine, "stringFromBase64", arguments => Encoding.UTF8.GetString(Convert.FromBase64String(Text(arguments, 0) ?? "")));
        Function(engine, "bytesFromString", arguments => Numbers(Encoding.UTF8.GetBytes(Text(arguments, 0) ?? "")));
        Function(engine, "bytesFromBase64", arguments => Numbers(Convert.FromBase64String(Text(arguments, 0) ?? "")));
        Function(engine, "bytesToString", arguments => Encoding.UTF8.GetString(ScriptValues.BytesOf(arguments.At(0))));
        Function(engine, "bytesToBase64", arguments => Convert.ToBase64String(ScriptValues.BytesOf(arguments.At(0))));
    }

    public static void DefineOutcomes(Engine engine, ScriptValues values, Action<List<string>> set)
    {
        Function(engine, "setOutcome", arguments => Do(() => set([Text(arguments, 0) ?? ""])));
        Function(engine, "setOutcomes", arguments => Do(
            () => set([.. Json.Values.Items(values.ToPlain(arguments.At(0))).Select(name => name?.ToString() ?? "")])));
    }

    private static void DefineVariables(Engine engine, ScriptVariables variables)
    {
        foreach (var name in variables.Define())
        {
            Function(engine, "get" + Pascal(name), _ => variables.Get(name));
            Function(engine, "set" + Pascal(name), arguments => Do(() => variables.Set(name, arguments.At(0))));
        }

        Function(engine, "getVariable", arguments => variables.Get(Text(arguments, 0) ?? ""));
        Function(engine, "setVariable", arguments => Do(() => variables.Set(Text(arguments, 0) ?? "", arguments.At(1))));
    }

    private static void DefineInputs(Engine engine, ScriptValues values, ActivityExecutionContext activity)
    {
        var input = new JsObject(engine);
        var declared = ((Workflow)activity.WorkflowContext.Activity).Inputs.Select(argument => argument.Name);
        foreach (var name in activity.ExpressionInput.Keys.Union(declared))
        {
            JsValue Get() => Read(name);
            Accessor(engine, input, name, Get, _ => throw new ExpressionException($"The workflow input '{name}' cannot be set."));
            var function = "get" + Pascal(name);
            if (!engine.Global.HasOwnProperty(function))
                Function(engine, function, _ => Get());
        }

        engine.SetValue("input", input);
        Function(engine, "getInput", arguments => Read(Text(arguments, 0) ?? ""));

        JsValue Read(string name) => values.CopyOf(activity.ExpressionInput.TryGetValue(name, out var value) ? value : null);
    }

    private static void DefineOutputs(Engine engine, ScriptValues values, ActivityExecutionContext activity, string script)
    {
        Function(
            engine, "getOutputFrom",
            arguments => values.CopyOf(OutputOf(activity, Text(arguments, 0) ?? "", Text(arguments, 1) ?? "Result")));
        var calls = OutputCall().Matches(script).Select(call => call.Value).ToHashSet();
        if (calls.Count > 0)
            foreach (var node in WorkflowGraph.Below(activity.WorkflowContext.ActivityNode))
                foreach (var output in node.Descriptor.Outputs)
                    if ($"get{Words(output.Name)}From{Words(node.Activity.Name ?? node.Activity.Id)}" is var name && calls.Remove(name))
                        Function(engine, name, _ => values.CopyOf(OutputOf(activity, node.Activity.Id, output.Name)));
        Function(engine, "getLastResult", _ => values.CopyOf(StepOutputs.LastResult(activity)));
    }

    private static object? OutputOf(ActivityExecutionContext activity, string idOrName, string output)
    {
        var found = WorkflowGraph.FindBeside(activity.WorkflowContext.ActivityNode, idOrName)
            ?? throw new ExpressionException($"getOutputFrom: the workflow has no activity '{idOrName}'.");
        return StepOutputs.Read(activity, found, output);
    }

    /// <summary>Elsa's <c>getResultFromAskForName()</c>, and <c>getOutputFrom('AskForName')</c>.</summary>
    /// <remarks>No word boundary: the text may be JSON, in which escapes such as <c>\n</c> end with a letter.</remarks>
    [GeneratedRegex(@"get[A-Z]\w*From\w*")]
    internal static partial Regex OutputCall();

    private static void Function(Engine engine, string name, Func<JsValue[], JsValue> body) =>
        engine.SetValue(name, new ClrFunction(engine, name, (_, arguments) => body(arguments)));

    internal static void Accessor(Engine engine, ObjectInstance target, string name, Func<JsValue> get, Action<JsValue> set) =>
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
        arguments.At(index) is JsNull or JsUndefined ? null : TypeConverter.ToString(arguments[index]);

    private static string Words(string name) => string.Concat(name.Split(' ', '_', '-').Select(Pascal));

    internal static string Pascal(string name) => name.Length == 0 ? name : char.ToUpperInvariant(name[0]) + name[1..];
}
