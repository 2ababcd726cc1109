using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Json;

namespace Masterplan.Runtime.Authoring;

[Activity("Elsa", "Workflows", "A workflow.")]
public sealed class Workflow : Activity, IVariableContainer
{
    private const string LimitKey = "TimeLimit";

    public string DefinitionId { get; set; } = "";

    public Activity? Root { get; set; }

    public ICollection<Variable> Variables { get; set; } = [];

    /// <summary>The outermost frame around the root.</summary>
    internal Activity? Frame { get; set; }

    internal IReadOnlyList<ArgumentDefinition> Inputs { get; set; } = [];

    internal IReadOnlyList<ArgumentDefinition> Outputs { get; set; } = [];

    /// <summary>True ends the run, false suspends it, null uses the host's setting.</summary>
    internal bool? FaultsOnIncident { get; set; }

    internal ActivationStrategy Activation { get; set; }

    internal static void Limit(ActivityExecutionContext root, TimeSpan limit)
    {
        TimeLimits.Set(root, limit, OnTimeLimitAsync);
        root.SetProperty(LimitKey, limit);
    }

    protected override ValueTask ExecuteAsync(ActivityExecutionContext context) =>
        context.ScheduleOrCompleteAsync(Frame ?? Root, OnRootCompletedAsync);

    private static ValueTask OnTimeLimitAsync(ActivityExecutionContext root)
    {
        if (TimeLimits.Postpone(root, OnTimeLimitAsync))
            return ValueTask.CompletedTask;

        root.WorkflowExecutionContext.Abandon(root);
        root.MakeFaultFinal();
        throw new RunTimedOutException(root.GetProperty<TimeSpan>(LimitKey));
    }

    private ValueTask OnRootCompletedAsync(ActivityCompletedContext completed)
    {
        var context = completed.TargetContext;
        if (Frame is null || completed.ChildContext.Activity != Root)
            return context.CompleteActivityAsync(completed.Result);

        context.WorkflowExecutionContext.SetProperty(IFrame.IsLateKey, true);
        return context.ScheduleOrCompleteAsync(Frame, OnRootCompletedAsync);
    }
}

internal sealed record ArgumentDefinition(string Name, Type Type, object? DefaultValue = null);

public enum WorkflowStatus
{
    Running = 0,
    Finished = 1,
}

public enum WorkflowSubStatus
{
    Pending = 0,
    Executing = 1,
    Suspended = 2,
    Finished = 3,
    Cancelled = 4,
    Faulted = 5,
    Interrupted = 6,
}

/// <summary>
/// An embedded workflow. It runs within the embedding run, on the version chosen in the designer, with its own variables, input and output.
/// </summary>
[Activity(
    "Elsa.Workflows.Management.Activities.WorkflowDefinitionActivity", "WorkflowDefinitionActivity",
    "A workflow that is used as an activity.")]
[HiddenPort("Root")]
public sealed class WorkflowDefinitionActivity : Activity, IScope, IHidden, IOffersOutcomes
{
    private const string InputKey = "Input";
    private const string OutputKey = "Output";

    internal Workflow? Workflow { get; set; }

    /// <summary>Without an explicit outcome, the workflow ends with <c>Done</c>.</summary>
    internal IReadOnlyCollection<string> DeclaredOutcomes { get; set; } = [];

    IReadOnlyCollection<string>? IOffersOutcomes.OfferedOutcomes => [.. DeclaredOutcomes.Union(["Done"])];

    protected override void Execute(ActivityExecutionContext context)
    {
        var workflow = Workflow ?? throw new FaultException("NoWorkflow", "Composition", "Definition", $"'{Id}' names no workflow.");
        context.SetProperty(InputKey, workflow.Inputs.ToDictionary(
            argument => argument.Name,
            argument =>
                SyntheticProperties.GetValueOrDefault(argument.Name) is Input input
                    ? Values.Plain(context.InputValues.GetValueOrDefault(input))
                    : argument.DefaultValue));
        context.Schedule(workflow, OnWorkflowCompletedAsync);
    }

    internal static Dictionary<string, object?> InputOf(ActivityExecutionContext context) =>
        context.GetProperty<Dictionary<string, object?>>(InputKey) ?? [];

    internal static bool TrySetOutput(ActivityExecutionContext context, string name, object? value)
    {
        if (((WorkflowDefinitionActivity)context.Activity).Workflow!.Outputs.All(output => output.Name != name))
            return false;
        var outputs = context.GetProperty<Dictionary<string, object?>>(OutputKey) ?? [];
        outputs[name] = Values.Plain(value);
        context.SetProperty(OutputKey, outputs);
        return true;
    }

    private ValueTask OnWorkflowCompletedAsync(ActivityCompletedContext completed)
    {
        var context = completed.TargetContext;
        foreach (var (name, value) in context.GetProperty<Dictionary<string, object?>>(OutputKey) ?? [])
            if (SyntheticProperties.TryGetValue(name, out var output))
                context.Set((Output)output, value, name);
        return context.CompleteActivityAsync(completed.Result);
    }
}
