using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Definitions.Expressions;

namespace Masterplan.Runtime.Activities;

public enum FlowJoinMode
{
    /// <summary>Waits until every incoming connection was taken.</summary>
    WaitAll,

    /// <summary>Waits until every incoming connection was taken or skipped.</summary>
    WaitAllActive,

    /// <summary>Continues with the first connection that is taken, and cancels the activities on the other paths.</summary>
    WaitAny,
}

[Activity("Elsa", "Branching", "Merge multiple branches into a single branch of execution.", DisplayName = "Join (flow)")]
public sealed class FlowJoin : CodeActivity, IRoutes
{
    [Input(
        Description = "The designer gives a new join WaitAllActive. WaitAny cancels the slower branches. "
            + "Publishing requires a mode if the branches may change a cluster.",
        UIHint = InputUIHints.DropDown,
        DefaultValue = FlowJoinMode.WaitAny)]
    public Input<FlowJoinMode> Mode { get; set; } = new(FlowJoinMode.WaitAny);
}

internal enum MergeMode
{
    Stream,
    Merge,
    Race,
    Cascade,
}

/// <summary>In Elsa's token-based flowcharts, every activity can be a join.</summary>
internal static class MergeModes
{
    public static string? Written(Activity step) => step.CustomProperties.GetValueOrDefault("mergeMode")?.ToString();

    /// <summary>Null for an unknown name.</summary>
    public static MergeMode? Declared(Activity step) => Written(step)?.ToLowerInvariant() switch
    {
        null or "" or "none" or "stream" => MergeMode.Stream,
        "merge" or "converge" => MergeMode.Merge,
        "race" => MergeMode.Race,
        "cascade" => MergeMode.Cascade,
        _ => null,
    };

    public static MergeMode Of(Activity step, ActivityExecutionContext flowchart)
    {
        if (step is not FlowJoin join)
            return Declared(step) ?? MergeMode.Stream;
        try
        {
            return flowchart.Evaluate(join.Mode.Expression, typeof(FlowJoinMode)) switch
            {
                FlowJoinMode.WaitAll => MergeMode.Merge,
                FlowJoinMode.WaitAllActive => MergeMode.Stream,
                _ => Declared(step) == MergeMode.Cascade ? MergeMode.Cascade : MergeMode.Race,
            };
        }
        catch (ExpressionException)
        {
            // The join evaluates its mode again, and gets the incident. A retry of the flowchart would repeat all its steps.
            return MergeMode.Stream;
        }
    }
}
