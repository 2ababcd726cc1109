using Masterplan.Activities.Records;

namespace Masterplan.Host.Elsa.Definitions;

/// <summary>The steps of a definition that work on a cluster.</summary>
internal static class ClusterSteps
{
    private static readonly Dictionary<string, Type> Types = typeof(NamedClusterActivity).Assembly.GetExportedTypes()
        .Where(type => type.IsSubclassOf(typeof(NamedClusterActivity)))
        .DistinctBy(type => type.Name)
        .ToDictionary(type => $"Masterplan.{type.Name}");

    /// <summary>Null for a step that needs no cluster.</summary>
    public static Type? TypeOf(JsonObject step) => Types.GetValueOrDefault($"{step["type"]}");

    public static bool StartsWorkflow(JsonObject step) =>
        $"{step["type"]}" is "Elsa.ExecuteWorkflow" or "Elsa.DispatchWorkflow" or "Elsa.BulkDispatchWorkflows";
}
