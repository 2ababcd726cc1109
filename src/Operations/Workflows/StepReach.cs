using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Definitions.Assemblies;

namespace Masterplan.Operations.Workflows;

/// <summary>What a step can do to a cluster. The lists name the exceptions, so a new activity counts as one that changes it.</summary>
internal static class StepReach
{
    private static readonly string[] WithoutCluster = ["CheckInputs", "IgnoreFreeze", "Notify", "NotifyWebhook"];

    private static readonly string[] Reading =
        ["CheckHealth", "ForEachCluster", "GetObjects", "ListNodes", "WaitForApproval", "WaitForCondition"];

    private static readonly Dictionary<string, Type> Types = typeof(DurableActivity).Assembly.GetExportedTypes()
        .Where(type => type.IsSubclassOf(typeof(Activity)))
        .DistinctBy(type => type.Name)
        .ToDictionary(type => $"Masterplan.{type.Name}");

    /// <summary>Null unless the step is one of Masterplan's activities, or of a user's.</summary>
    public static Type? TypeOf(JsonObject step) => Types.GetValueOrDefault($"{step["type"]}") ?? ActivityFolder.TypeOf($"{step["type"]}");

    public static bool TouchesCluster(Type step)
    {
        if (step.Assembly == typeof(DurableActivity).Assembly)
            return !WithoutCluster.Contains(step.Name);

        return step.IsSubclassOf(typeof(NamedClusterActivity));
    }

    public static bool TouchesCluster(JsonObject step) => TypeOf(step) is { } type && TouchesCluster(type);

    public static bool MayChangeCluster(JsonObject step)
    {
        if (TypeOf(step) is not { } type || !TouchesCluster(type))
            return false;

        var onlyWaits = type.IsAssignableTo(typeof(IUnplanned)) && type.Name.StartsWith("WaitFor", StringComparison.Ordinal);
        return ClusterActivity.IsOwn(type) || (!onlyWaits && !Reading.Contains(type.Name));
    }

    /// <summary>The step, and all steps of the workflows that it embeds or calls. Null stands for a workflow that is not known.</summary>
    public static IEnumerable<JsonObject?> WithCalled(JsonObject step, CalledWorkflow called)
    {
        var seen = new HashSet<string>();
        var pending = new Queue<JsonObject>([step]);
        while (pending.TryDequeue(out var next))
        {
            yield return next;

            var workflow = called(next);
            if (workflow is null && ClusterSteps.StartsWorkflow(next))
                yield return null;
            if (workflow is null || !seen.Add($"{workflow["definitionId"]} {workflow["id"]}"))
                continue;

            foreach (var inner in DefinitionNodes.All(workflow["root"]))
                pending.Enqueue(inner);
        }
    }
}
