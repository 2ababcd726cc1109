using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Workflows.Scopes;

/// <summary>How child workflows learn of the run that a person or a schedule has started.</summary>
internal static class CallingRun
{
    /// <summary>Child workflows receive it as their input "Run".</summary>
    public static string Of(ActivityExecutionContext context) =>
        context.TryGetWorkflowInput<string>("Run", out var run) && run is { Length: > 0 }
            ? run
            : context.WorkflowExecutionContext.Id;

    /// <summary>The inputs that a step gives the workflow that it calls, besides those that it names.</summary>
    public static IReadOnlyDictionary<string, string> InheritedInput(
        ActivityExecutionContext parent, IEnumerable<string> declared, IEnumerable<string> given)
    {
        var inherited = OfTurn(parent);

        // The bootstrap of the first release declares "Spec", but no "Run".
        var isPartOfRun = declared.Any(name => name is "Run" or "Spec") && !given.Contains("Cluster");
        if (!isPartOfRun)
            return inherited;

        var cluster = Turn.ClusterOf(parent);
        if (cluster is not null || parent.TryGetWorkflowInput("Cluster", out cluster))
        {
            inherited["Cluster"] = cluster ?? "";
            inherited["Run"] = Of(parent);
        }

        var node = Turn.NodeOf(parent);
        if (node is not null && declared.Except(given).Contains("Node"))
            inherited["Node"] = node;

        return inherited;
    }

    private static Dictionary<string, string> OfTurn(ActivityExecutionContext parent)
    {
        var inputs = new Dictionary<string, string>();
        var node = Turn.AroundOrCalling(parent);
        if (node is not null && !ReadingTurn.Surrounds(parent))
            inputs[Turn.CallerInput] = node;

        var (drain, _) = OwedDrain.Around(parent, Of(parent)).FirstOrDefault();
        if (drain is not null)
            inputs[Turn.DrainInput] = $"{drain}";

        return inputs;
    }
}
