using Masterplan.Activities.Clusters.Records;
using Masterplan.Runtime.Definitions;
using Masterplan.Simulator.Actors;
using Masterplan.Simulator.Checks;

namespace Masterplan.Simulator.Events;

/// <summary>
/// People run a workflow whose first step ends with a no, and have drawn only the way of success. A colleague is refused before it.
/// </summary>
internal static class RefusalEvents
{
    public const string Workflow = "own-refusal";

    private static readonly (string Port, string Step)[] Refusals =
    [
        ("Succeeded", $$"""
            "type": "Masterplan.RunOperation",
            "operation": {"expression": {"type": "Literal", "value": "{{WorkflowIds.Upgrade}}"} }
            """),
        ("Approved", """
            "type": "Masterplan.WaitForApproval",
            "subject": {"expression": {"type": "Literal", "value": "Nobody has time for this"}},
            "expires": {"expression": {"type": "Literal", "value": "00:00:00"}}
            """),
    ];

    public static EventKind Unhandled { get; } = new(Workflow, RunAsync) { NeedsHost = true, IsOutside = true };

    private static async Task<string?> RunAsync(Scene scene, Random random)
    {
        var colleague = new Colleague(scene);
        await colleague.JoinAsync();
        await colleague.MeddleAsync();
        await colleague.LeaveAsync();

        var (good, step) = random.OneOf(Refusals);
        var port = random.OneOf([good, "Done"]);
        await scene.Host.Services.GetRequiredService<IWorkflowDefinitions>().ImportAsync($$"""
            {"definitionId": "{{Workflow}}", "options": {"incidentStrategyType": "FaultStrategy"},
             "inputs": [{"name": "Cluster", "type": "String"}],
             "root": {"id": "Flow", "type": "Elsa.Flowchart",
              "activities": [{"id": "No", {{step}} }, {"id": "After", "type": "Elsa.End"}],
              "connections": [{"source": "No", "sourcePort": "{{port}}", "target": "After"}]} }
            """);

        scene.Runs.Happened += happened =>
        {
            if (happened is { DefinitionId: Workflow } and ({ ActivityId: "After" } or { EventName: "WorkflowFinished" }))
                scene.Break(Promise.Stop, $"The run of {Workflow} has continued after a no.");
        };

        var typed = await scene.Terminal.TypeAsync($"run {Workflow} {scene.Name}");
        return $"A person runs {typed}.";
    }
}
