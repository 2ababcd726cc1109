using Masterplan.Activities.Clusters.Records;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Runs;
using Masterplan.Simulator.Checks;

namespace Masterplan.Simulator.Events;

/// <summary>People read all nodes, whatever else happens to the cluster.</summary>
internal static class ReadingEvents
{
    public const string Drawing = $$"""
        {"definitionId": "{{Workflow}}", "options": {"incidentStrategyType": "FaultStrategy"},
         "inputs": [{"name": "Cluster", "type": "String"}], "outputs": [{"name": "Results", "type": "Object"}],
         "root": {"id": "Clusters", "type": "Masterplan.ForEachCluster",
          "names": {"expression": {"type": "Literal", "value": "${input:Cluster}"} },
          "body": {"id": "Each", "type": "Masterplan.ForEachNode", "results": {"memoryReference": {"id": "Results"} },
          "role": {"expression": {"type": "Literal", "value": "any"} },
          "onlyRead": {"expression": {"type": "Literal", "value": true} },
          "continuePastFailures": {"expression": {"type": "Literal", "value": true} },
          "body": {"id": "Read", "type": "Masterplan.RunCommand", "command": {"expression": {"type": "Literal", "value": "df"} } } } } }
        """;

    private const string Workflow = "own-reading";

    public static EventKind Started { get; } =
        new(Workflow, (scene, _) => StartAsync(scene, Drawing)) { NeedsHost = true, IsOutside = true };

    public static async Task<string?> StartAsync(Scene scene, string drawing)
    {
        await scene.Host.Services.GetRequiredService<IWorkflowDefinitions>().ImportAsync(drawing);
        scene.Runs.Happened += Notice;
        return $"A person runs {await scene.Terminal.TypeAsync($"run {Workflow} {scene.Name}")}.";

        void Notice(RunEvent happened)
        {
            if (happened.DefinitionId != Workflow)
                return;
            if (happened.ActivityType is "Masterplan.AcquireDisruptionLock" or "Masterplan.DrainNode" or "Masterplan.PassGate")
                scene.Break(Promise.Drawing, $"The run of {Workflow} has begun '{happened.DisplayName}'.");
            if (happened is { ActivityId: "Read", EventName: "Faulted" })
                scene.Break(Promise.Drawing, $"The run of {Workflow} has stopped at a failed node.");
            if (happened.EventName != "WorkflowFinished")
                return;

            scene.Runs.Happened -= Notice;
            scene.Host.AfterWorking(seconds: 1, () => CheckAsync(scene, happened.InstanceId));
        }
    }

    private static async Task CheckAsync(Scene scene, string run)
    {
        var instances = scene.Host.Services.GetRequiredService<IWorkflowInstances>();
        var results = JsonSerializer.SerializeToNode((await instances.GetAsync(run)).Output["Results"])!.AsArray();
        var asked = (await instances.ExecutionsAsync(run)).Count(step => step.ActivityId == "Read");
        var changes = await scene.Host.Services.GetRequiredService<ChangeLog>().ListAsync(run, CancellationToken.None);
        if (results.Count != asked || changes.Count > 0)
            scene.Break(Promise.Drawing, $"The run of {Workflow} has {results.Count} of {asked} results, and {changes.Count} changes.");

        var answered = results.Count(result => (bool)result!["succeeded"]!);
        scene.Story.Note($"The run of {Workflow} has read {answered} of {asked} nodes.");
    }
}
