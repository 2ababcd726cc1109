using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Json;

namespace Masterplan.Runtime.Authoring;

/// <summary>Keeps the outputs of steps for the expressions of later steps.</summary>
internal static class StepOutputs
{
    private const string RoundKey = "RoundOutputs";

    public static void Record(ActivityExecutionContext step, string name, object? value)
    {
        step.WorkflowExecutionContext.Missing?.NoteWrite(step.ActivityNode, name);
        var graph = step.WorkflowExecutionContext.Graph;
        if (!graph.Records(step.NodeId, name))
            return;

        var plain = Values.Plain(value);
        Change(step, register =>
        {
            register.Set(graph.KeyOf(step.Activity), step.Id, name, plain);
            return true;
        });
    }

    /// <summary>A step that ends without an output, as after a failure or a skip, does not keep that of an earlier round.</summary>
    public static void End(ActivityExecutionContext step)
    {
        var workflow = step.WorkflowExecutionContext;
        if (workflow.Outputs.Executions.Count > 0)
            Change(step, register => register.DropEarlier(workflow.Graph.KeyOf(step.Activity), step.Id));
    }

    /// <summary>Null if the step has not set the output. Throws if the run has lost it.</summary>
    public static object? Read(ActivityExecutionContext reader, ActivityNode source, string name)
    {
        var workflow = reader.WorkflowExecutionContext;
        var key = workflow.Graph.KeyOf(source.Activity);
        var register = workflow.Outputs;
        workflow.Missing?.NoteRead(source, name);

        // Otherwise, the value is from before an update or a move, when the rounds had no outputs of their own.
        var hasRounds = register.Executions.GetValueOrDefault(key, OutputRegister.Recovered) != OutputRegister.Recovered;
        if (hasRounds && RoundsOf(reader).FirstOrDefault(round => IsIn(source, round)) is { } own)
            register = RegisterOf(own);

        if (register.Lost.GetValueOrDefault(key)?.Contains(name, StringComparer.OrdinalIgnoreCase) == true)
            throw Loss(source.ShownName, name);

        var outputs = register.ByActivity.GetValueOrDefault(key) ?? [];
        return outputs.FirstOrDefault(pair => name.Equals(pair.Key, StringComparison.OrdinalIgnoreCase)).Value;
    }

    public static object? LastResult(ActivityExecutionContext reader)
    {
        reader.WorkflowExecutionContext.Missing?.NoteReadOfLastResult();
        var register = RoundsOf(reader).Select(RegisterOf).FirstOrDefault(HasResult) ?? reader.WorkflowExecutionContext.Outputs;
        return register.LastResultLostBy is { } step ? throw Loss(step, OutputRegister.Result) : register.LastResult;
    }

    private static FaultException Loss(string step, string output) => new(
        "LostOutput", "Expression", "Definition",
        $"The run has not kept the output '{output}' of '{step}', because its earlier version did not read it. "
            + "Add a step that reads the value again, or start a new run.");

    private static bool HasResult(OutputRegister register) =>
        register.ByActivity.Values.Any(outputs => outputs.ContainsKey(OutputRegister.Result));

    private static bool IsIn(ActivityNode? node, ActivityExecutionContext round) =>
        node is not null && (node == round.ActivityNode || IsIn(node.Parent, round));

    private static OutputRegister RegisterOf(ActivityExecutionContext round) => round.GetProperty<OutputRegister>(RoundKey) ?? new();

    /// <summary>The innermost comes first.</summary>
    private static IEnumerable<ActivityExecutionContext> RoundsOf(ActivityExecutionContext step)
    {
        for (var context = step; context.ParentActivityExecutionContext is { } parent; context = parent)
        {
            if (parent.Activity is IRunsRoundsAtOnce)
                yield return context;
        }
    }

    private static void Change(ActivityExecutionContext step, Func<OutputRegister, bool> change)
    {
        var workflow = step.WorkflowExecutionContext;
        if (change(workflow.Outputs))
            workflow.Checkpoint.Parts[PartKeys.Outputs] = RuntimeJson.Serialize(workflow.Outputs);
        foreach (var round in RoundsOf(step))
        {
            var register = RegisterOf(round);
            if (change(register))
                round.SetProperty(RoundKey, register);
        }
    }
}
