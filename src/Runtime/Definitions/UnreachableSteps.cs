using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Runtime.Definitions;

/// <summary>A stored version with such steps still runs.</summary>
public static class UnreachableSteps
{
    public static IReadOnlyList<string> Find(JsonObject definition) => [.. In(definition).Select(step => step.Name)];

    public static IEnumerable<(JsonObject Step, string Reason)> Faults(JsonObject definition, IActivityRegistry registry)
    {
        foreach (var step in In(definition))
        {
            var isIdleTrigger = registry.Find(step.Type)?.Kind == ActivityKind.Trigger && step.Previous.Count == 0;
            var remedy = isIdleTrigger
                ? "To let it start the workflow, switch on 'Trigger workflow' in its tab 'Common'."
                : "Connect it, or delete it.";
            yield return (step.Node, $"No run can reach the step '{step.Name}': no line leads to it from the start. {remedy}");
        }
    }

    internal static HashSet<string> IdsIn(JsonObject definition) => [.. In(definition).Select(step => step.Id)];

    private static IEnumerable<DrawnStep> In(JsonObject definition) =>
        new WorkflowDrawing(definition).Steps.Where(step => step.Type == "Elsa.Flowchart").SelectMany(Unreachable);

    private static IEnumerable<DrawnStep> Unreachable(DrawnStep chart)
    {
        var pending = new Queue<DrawnStep>(Starts(chart));
        var reached = new HashSet<DrawnStep>();
        while (pending.TryDequeue(out var step))
            if (reached.Add(step))
                foreach (var line in step.Next)
                    pending.Enqueue(line.Target);
        return chart.Children.Except(reached);
    }

    /// <summary>
    /// A flowchart begins with its triggers and its start. Without either, it begins with the first activity that has no incoming
    /// connection.
    /// </summary>
    private static List<DrawnStep> Starts(DrawnStep chart)
    {
        var start = References.Text(StepTree.Member(chart.Node["start"], "id") ?? chart.Node["start"]);
        var named = chart.Children
            .Where(step => step.Id == start || step.Type == "Elsa.Start" || TriggerFlag.IsSet(step.Node))
            .ToList();
        return named.Count > 0 ? named : [.. chart.Children.OrderBy(step => step.Previous.Count > 0).Take(1)];
    }
}

internal static class ActivityPath
{
    /// <summary>Such as <c>root.activities[2]</c>. Returns <c>root</c> for unknown ids.</summary>
    public static string Of(JsonObject document, string id) =>
        StepTree.All(document["root"]).FirstOrDefault(step => References.Text(step["id"]) == id) is { } found ? Of(found) : "root";

    public static string Of(JsonNode node) => node.GetPath().TrimStart('$', '.');
}
