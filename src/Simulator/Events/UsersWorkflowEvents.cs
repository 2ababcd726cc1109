using Masterplan.Activities.Clusters.Records;
using Masterplan.Runtime.Definitions;

namespace Masterplan.Simulator.Events;

/// <summary>People publish a workflow of their own that takes a worker out of service, and run it.</summary>
internal static class UsersWorkflowEvents
{
    public const string Drain = "own-drain";
    public const string Reboot = "own-reboot";

    /// <summary>It takes no lock, so only the claim of its node keeps other drains waiting.</summary>
    private const string DrainSteps = """
        {"id": "Drain", "type": "Masterplan.DrainNode",
         "node": {"typeName": "String", "expression": {"type": "JavaScript", "value": "getInput('Node')"}}},
        {"id": "Work", "type": "Elsa.Delay",
         "timeSpan": {"typeName": "TimeSpan", "expression": {"type": "Literal", "value": "00:10:00"}}},
        {"id": "Uncordon", "type": "Masterplan.UncordonNode",
         "node": {"typeName": "String", "expression": {"type": "JavaScript", "value": "getInput('Node')"}}}
        """;

    private const string RebootSteps = $$$"""
        {"id": "Reboot", "type": "Elsa.ExecuteWorkflow",
         "workflowDefinitionId": {"typeName": "String",
           "expression": {"type": "Literal", "value": "{{{WorkflowIds.NodeReboot}}}"} },
         "waitForCompletion": {"typeName": "Boolean", "expression": {"type": "Literal", "value": true}},
         "input": {"typeName": "Object",
           "expression": {"type": "JavaScript", "value": "({ Node: getInput('Node'), IsMaster: false })"} } }
        """;

    private static readonly string[] Rivals = ["maintenance", "upgrade", "budget-blocks", "worker-dies", "cancel"];

    public static IReadOnlyList<EventKind> All { get; } = [Kind(Drain, DrainSteps), Kind(Reboot, RebootSteps)];

    private static EventKind Kind(string workflow, string steps) =>
        new(workflow, (scene, random) => RunAsync(scene, random, workflow, steps))
        {
            Steps = 4, NeedsHost = true, Related = Rivals,
        };

    private static async Task<string?> RunAsync(Scene scene, Random random, string workflow, string steps)
    {
        if (random.AnyOf(scene.Plan.Workers) is not { } worker)
            return null;

        var definition = $$"""
            {"definitionId": "{{workflow}}",
             "options": {"incidentStrategyType": "ContinueWithIncidentsStrategy"},
             "inputs": [{"name": "Cluster", "type": "String"}, {"name": "Node", "type": "String"}],
             "root": {"id": "All", "type": "Elsa.Sequence", "activities": [{{steps}}]} }
            """;
        await scene.Host.Services.GetRequiredService<IWorkflowDefinitions>().ImportAsync(definition);

        var typed = await scene.Terminal.TypeAsync($"run {workflow} {scene.Name} --input Node={worker.Name}");
        return $"A person runs {typed}.";
    }
}
