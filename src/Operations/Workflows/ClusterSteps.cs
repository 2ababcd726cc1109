using Masterplan.Activities.Workflows.Runbooks;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Operations.Workflows;

/// <summary>The steps of a definition that work on a cluster.</summary>
internal static class ClusterSteps
{
    /// <summary>Null for a step that needs no cluster.</summary>
    public static Type? TypeOf(JsonObject step) =>
        StepReach.TypeOf(step) is { } type && type.IsSubclassOf(typeof(NamedClusterActivity)) ? type : null;

    public static bool StartsWorkflow(JsonObject step) =>
        $"{step["type"]}" is "Elsa.ExecuteWorkflow" or "Elsa.DispatchWorkflow" or "Elsa.BulkDispatchWorkflows";

    public static IEnumerable<string> Named(JsonNode? root) =>
        DefinitionNodes.All(root).Select(NamedBy).OfType<string>().Distinct();

    /// <summary>Null if the step's cluster is empty or computed.</summary>
    public static string? NamedBy(JsonObject step) => DefinitionNodes.Literal(step["cluster"]) is { Length: > 0 } name ? name : null;

    public static IEnumerable<JsonObject> Loops(JsonNode? root) =>
        DefinitionNodes.All(root).Where(step => $"{step["type"]}" == $"Masterplan.{nameof(ForEachCluster)}");

    /// <summary>The clusters for which loops will run their bodies, as far as the definition says.</summary>
    public static IEnumerable<string> Visited(JsonNode? root, IEnumerable<string> clusters) =>
        from loop in Loops(root)
        let names = NamesOf(loop)
        where names is not null
        from cluster in new ClusterPatterns(names.Trim()).Select(clusters)
        select cluster;

    public static bool VisitsAll(JsonNode? root) => Loops(root).Any(loop => NamesOf(loop)?.Trim() is "" or "*");

    /// <summary>Whether this step, or one inside it, may work on the cluster for which the run was started.</summary>
    public static bool TakesClusterOfRun(JsonObject step)
    {
        if (NamedBy(step) is not null)
            return false;

        return TypeOf(step) is not null
            || step.ContainsKey("workflowDefinitionId")
            || StepTree.Children(step).Exists(TakesClusterOfRun);
    }

    /// <summary>Null if the names are computed.</summary>
    private static string? NamesOf(JsonObject loop) =>
        (loop["names"] as JsonObject)?["expression"] is null ? "" : DefinitionNodes.Literal(loop["names"]);
}
