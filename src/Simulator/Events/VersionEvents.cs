using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Runs;
using Masterplan.Simulator.Checks;

namespace Masterplan.Simulator.Events;

/// <summary>Somebody publishes a new version of a workflow while a run that will call it is waiting.</summary>
internal static class VersionEvents
{
    /// <summary>It waits for the call, so it has pinned the called workflow at its start.</summary>
    public const string Caller = $$"""
        {"definitionId": "{{Workflow}}",
         "root": {"id": "Steps", "type": "Elsa.Sequence", "activities": [
          {"id": "Wait", "type": "Elsa.Event", "eventName": {"expression": {"type": "Literal", "value": "{{Signal}}"} } },
          {"id": "Call", "type": "Elsa.DispatchWorkflow", "waitForCompletion": {"expression": {"type": "Literal", "value": true} },
           "workflowDefinitionId": {"expression": {"type": "Literal", "value": "{{Called}}"} } }]} }
        """;

    private const string Workflow = "own-caller";
    private const string Called = "own-called";
    private const string Signal = "Edited";

    public static EventKind EditedMeanwhile { get; } =
        new("child-edited", (scene, _) => StartAsync(scene, Caller)) { NeedsHost = true, IsOutside = true };

    public static async Task<string?> StartAsync(Scene scene, string caller)
    {
        var definitions = scene.Host.Services.GetRequiredService<IWorkflowDefinitions>();
        await definitions.ImportAsync(VersionThatSays("old"));
        var pinned = await definitions.FindAsync(Called, VersionOptions.Published);
        await definitions.ImportAsync(caller);

        var run = await scene.Host.StartRunAsync(new(Workflow));
        await definitions.ImportAsync(VersionThatSays("new"));
        await scene.Host.PublishEventAsync(Signal, run);
        scene.Host.AfterWorking(seconds: 15, () => CheckAsync(scene, run, pinned!.Id));
        return $"A person starts {Workflow}, and publishes a new version of {Called} while it waits.";
    }

    private static string VersionThatSays(string text) => $$"""
        {"definitionId": "{{Called}}",
         "root": {"id": "Say", "type": "Elsa.WriteLine", "text": {"expression": {"type": "Literal", "value": "{{text}}"} } } }
        """;

    private static async Task CheckAsync(Scene scene, string run, string pinned)
    {
        var instances = scene.Host.Services.GetRequiredService<IWorkflowInstances>();
        var children = await instances.ListAsync(new() { ParentInstanceId = run });
        if (children.Items is [var child] && child.DefinitionVersionId == pinned)
            scene.Story.Note($"The run of {Workflow} has called the version of its start.");
        else
            scene.Break(Promise.Drawing, $"The run of {Workflow} has not called the version of {Called} that was live at its start.");
    }
}
