namespace Masterplan.Runtime.Authoring;

/// <summary>
/// The host's description of who has started a run. It is stored with the run's input, and passes to each run that a step starts,
/// directly or with an event. Neither a caller nor a workflow can set it.
/// </summary>
public static class RunStarter
{
    public const string InputKey = "$starter";

    public static string? Of(IReadOnlyDictionary<string, object?> input) => input.GetValueOrDefault(InputKey) as string;

    public static string? Of(WorkflowExecutionContext run) => Of(run.InputData);

    /// <summary>For a run that outlives the step which starts it.</summary>
    internal static string? ToPassOn(ActivityExecutionContext step)
    {
        var rights = step.GetService<IRunRights>();
        return rights is null ? Of(step.WorkflowExecutionContext) : rights.StarterOf(step.WorkflowExecutionContext);
    }

    internal static void Set(Dictionary<string, object?> input, string? starter)
    {
        if (starter is null)
            input.Remove(InputKey);
        else
            input[InputKey] = starter;
    }
}
