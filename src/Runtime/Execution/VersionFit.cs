using Masterplan.Runtime.Activities;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Json;

namespace Masterplan.Runtime.Execution;

/// <summary>A run fits another version if that changes only its failed steps, and the way ahead. Finished steps are node ids.</summary>
internal sealed class VersionFit(WorkflowExecutionContext workflow, WorkflowGraph target, HashSet<string> finished)
{
    public IEnumerable<string> Obstacles()
    {
        var contexts = workflow.Contexts.Values;
        var lost = contexts.Where(IsLost).Where(context => !IsLost(context.ParentActivityExecutionContext!)).ToList();
        if (lost.Count > 0)
            return lost.Select(step => About(step.ActivityNode, "is active, but was removed, replaced or moved")).Distinct();

        var ofSteps = contexts.SelectMany(context => OfStep(context, target.FindByNodeId(context.NodeId)!));
        return ofSteps.Concat(OfFrames()).Distinct();
    }

    private static string About(ActivityNode step, string problem) => $"The step '{step.ShownName}' {problem}.";

    private static ActivityNode ChildOf(ActivityNode container, string id) => container.Children.First(child => child.Activity.Id == id);

    private static HashSet<string> After(FlowGraph graph, IEnumerable<string> steps) =>
        [.. graph.Walk(steps, graph.IsForward).Select(connection => connection.Target)];

    private static IEnumerable<string> Before(FlowGraph graph, List<string> steps) =>
        graph.Steps.Where(step => After(graph, [step]).Overlaps(steps));

    private static IEnumerable<string> OfVariables(ActivityExecutionContext context, ActivityNode changed) =>
        from variable in (changed.Activity as IVariableContainer)?.Variables ?? []
        where context.Blocks.Values.Any(block => HasOtherMeaning(block, variable))
        select $"The variable '{variable.Name}' has a value in this run, but was replaced or has another type.";

    private static bool HasOtherMeaning(VariableBlock block, Variable variable) => block.Json != "null"
        && (block.Variable.Id == variable.Id ? block.Variable.Type != variable.Type : block.Variable.Name == variable.Name);

    /// <summary>Elsa's containers read their inputs for each decision, so a change cannot split their work.</summary>
    private static IEnumerable<string> OfInputs(ActivityExecutionContext context, ActivityNode changed) =>
        from input in context.ActivityDescriptor.Inputs
        where context is { Status: ActivityStatus.Running, Activity: not IScope or IReadsInputsOnce }
        where TextOf(input.Of(context.Activity)) != TextOf(input.Of(changed.Activity))
        select About(changed, $"is under way, so its input '{input.DisplayName}' cannot change");

    /// <summary>Studio writes the defaults of each step that a user opens.</summary>
    private static string TextOf(object? argument)
    {
        if (argument is not Input { Expression: { Value: not (null or "") } expression })
            return "";
        if (expression.Value is Variable variable)
            return variable.Id;
        if (expression.Type is not ("Literal" or "Object"))
            return $"{expression}";

        var json = Values.JsonOf(expression.Value);
        return json is "[]" or "\"[]\"" ? "" : json;
    }

    /// <summary>The run is past the place at which a frame would stand in for a step that was removed.</summary>
    private IEnumerable<string> OfFrames() =>
        from frame in target.Root.Children.Select(node => node.Activity).OfType<IFrame>()
        from step in workflow.Graph.OwnNodes
        where frame.StandsInFor(step.Activity.Type) && !finished.Contains(step.NodeId)
        select About(step, "is a safeguard that the run still needs, but was removed");

    private bool IsLost(ActivityExecutionContext context) => target.FindByNodeId(context.NodeId)?.Activity.Type != context.Activity.Type;

    private IEnumerable<string> OfStep(ActivityExecutionContext context, ActivityNode changed)
    {
        var ofOrder = context switch
        {
            { Children.Count: 0 } => [],
            { Activity: Flowchart } => OfFlowchart(context, changed),
            { Activity: Sequence } => OfSequence(context, changed),
            _ => [],
        };
        return ofOrder.Concat(OfInputs(context, changed)).Concat(OfVariables(context, changed));
    }

    /// <summary>A sequence stores its place as a number.</summary>
    private static IEnumerable<string> OfSequence(ActivityExecutionContext context, ActivityNode changed)
    {
        var active = context.Children.Single().ActivityNode;
        return Earlier(context.ActivityNode).SequenceEqual(Earlier(changed)) ? [] : [About(active, "has other steps before it")];

        IEnumerable<string> Earlier(ActivityNode sequence) =>
            sequence.Children.Select(step => step.NodeId).TakeWhile(id => id != active.NodeId);
    }

    private IEnumerable<string> OfFlowchart(ActivityExecutionContext context, ActivityNode changed)
    {
        var (chart, newChart) = ((Flowchart)context.Activity, (Flowchart)changed.Activity);
        var (old, next) = (chart.GraphOf(context), newChart.GraphOf(context));
        var active = context.Children.Select(step => step.Activity.Id).ToList();

        foreach (var step in active.Except(next.Steps))
            yield return About(ChildOf(changed, step), "is active, but the run's first step does not lead to it");
        foreach (var join in chart.OpenJoins(context).Where(HasOtherBranches))
            yield return About(ChildOf(context.ActivityNode, join), "is joining branches, so its connections cannot change");
        foreach (var step in Before(newChart.FullGraphOf(context), active).Except(Before(old, active)))
            yield return About(ChildOf(changed, step), "now comes before the place of the run, so it would not run");

        var ahead = After(next, active).Except(After(old, active)).Select(step => ChildOf(changed, step));
        foreach (var step in ahead.Where(step => finished.Contains(step.NodeId)))
            yield return About(step, "has finished, and would run again");

        bool HasOtherBranches(string join) =>
            !next.Joins.TryGetValue(join, out var region) || !region.Inbound.ToHashSet().SetEquals(old.Joins[join].Inbound);
    }
}
