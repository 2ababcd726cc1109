using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Json;

namespace Masterplan.Runtime.Execution;

/// <summary>Corrects inputs of a suspended run. Failed and later steps read the new values.</summary>
internal static class InputChanges
{
    /// <summary>Null unless a step that is under way has used one of the old values.</summary>
    public static string? RefusalOf(WorkflowExecutionContext workflow, IReadOnlyDictionary<string, object?> values)
    {
        var changed = Changed(workflow, values).Select(value => value.Key).ToList();
        var obstacles = (
            from step in workflow.Contexts.Values
            where step.Status == ActivityStatus.Running && step.Host is null
            from name in GivenInput.Of(step).SelectMany(input => input.WorkflowInputs).Intersect(changed)
            select $"The step '{step.DisplayName}' is under way, and has used the input '{name}'.")
            .Distinct()
            .ToList();
        return obstacles.Count == 0 ? null : $"Nothing was changed. {string.Join(' ', obstacles)} Cancel the run, and start it again.";
    }

    /// <summary>Checks again, because other branches may have continued since the request.</summary>
    public static bool TryApply(WorkflowExecutionContext workflow, IReadOnlyDictionary<string, object?> values)
    {
        var refusal = RefusalOf(workflow, values);
        if (refusal is not null)
        {
            workflow.RootContext.AddExecutionLogEntry("Warning", refusal);
            return false;
        }

        foreach (var (name, value) in Changed(workflow, values))
        {
            var (before, after) = (Values.JsonOf(workflow.InputData.GetValueOrDefault(name)), Values.JsonOf(value));
            workflow.RootContext.AddExecutionLogEntry("Warning", $"The input '{name}' was corrected from {before} to {after}.");
            workflow.InputData[name] = value;
        }

        workflow.Checkpoint.Parts[PartKeys.Input] = RuntimeJson.Serialize(workflow.InputData);
        return true;
    }

    private static List<KeyValuePair<string, object?>> Changed(
        WorkflowExecutionContext workflow, IReadOnlyDictionary<string, object?> values) =>
        [.. values.Where(value => Values.JsonOf(value.Value) != Values.JsonOf(workflow.InputData.GetValueOrDefault(value.Key)))];
}
