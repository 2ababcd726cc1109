using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Runs;
using Masterplan.Simulator.Checks;

namespace Masterplan.Simulator.Events;

/// <summary>People mistype a node when they start a workflow of their own, and correct that input when its run has suspended.</summary>
internal static class CorrectionEvents
{
    private const string Workflow = "own-typo";

    private const string Drawing = $$"""
        {"definitionId": "{{Workflow}}", "inputs": [{"name": "Cluster", "type": "String"}, {"name": "Node", "type": "String"}],
         "root": {"id": "Steps", "type": "Elsa.Sequence", "activities": [
          {"id": "First", "type": "Elsa.SetName", "value": {"expression": {"type": "Literal", "value": "${input:Node}"} } },
          {"id": "Find", "type": "Masterplan.ListNodes", "names": {"expression": {"type": "Literal", "value": "${input:Node}"} } }]} }
        """;

    public static EventKind Started { get; } = new(Workflow, StartAsync) { NeedsHost = true, IsOutside = true };

    private static async Task<string?> StartAsync(Scene scene, Random random)
    {
        await scene.Host.Services.GetRequiredService<IWorkflowDefinitions>().ImportAsync(Drawing);
        var typed = await scene.Terminal.TypeAsync($"run {Workflow} {scene.Name} --input Node=mastre-1");
        var run = typed.Run;
        if (run is not null)
            Watch(scene, run);
        return $"A person runs {typed}.";
    }

    private static void Watch(Scene scene, string id) => scene.Host.AfterWorking(seconds: 15, async () =>
    {
        var instances = scene.Host.Services.GetRequiredService<IWorkflowInstances>();
        var run = await instances.FindAsync(id);
        if (run is { FinishedAt: null })
        {
            if (run.IncidentCount > 0)
                await scene.Terminal.TypeAsync($"runs retry {id} --input Node={scene.Plan.Masters[0].Name}");
            Watch(scene, id);
        }
        else if (run?.SubStatus == WorkflowSubStatus.Finished)
        {
            // The first step names the run after the input.
            if (run.Name == "mastre-1")
                scene.Story.Note($"The run of {Workflow} has continued with its corrected input.");
            else
                scene.Break(Promise.Once, $"A correction has repeated a finished step of {Workflow}.");
        }
    });
}
