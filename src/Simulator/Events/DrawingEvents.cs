using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Execution;
using Masterplan.Runtime.Runs;
using Masterplan.Simulator.Checks;

namespace Masterplan.Simulator.Events;

/// <summary>
/// People run a flowchart that joins behind a polling loop, gets its event too early, and then calls an endless recursion.
/// A parallel branch reaches End, which must not hide the stopped call.
/// </summary>
internal static class DrawingEvents
{
    public const string Drawing = $$"""
        {"definitionId": "{{Workflow}}", "variables": [{"name": "Polls", "typeName": "Int32", "value": "0"}],
         "root": {"id": "Flow", "type": "Elsa.Flowchart",
          "activities": [
           {"id": "Start", "type": "Elsa.Start"},
           {"id": "Pause", "type": "Elsa.Delay", "timeSpan": {"expression": {"type": "Literal", "value": "00:00:02"} } },
           {"id": "Poll", "type": "Elsa.RunJavaScript",
            "script": {"expression": {"type": "Literal", "value": "variables.Polls += 1"} } },
           {"id": "Again", "type": "Elsa.FlowDecision",
            "condition": {"expression": {"type": "JavaScript", "value": "variables.Polls < 3"} } },
           {"id": "Join", "type": "Elsa.FlowJoin", "mode": {"expression": {"type": "Literal", "value": "WaitAllActive"} } },
           {"id": "Event", "type": "Elsa.Event", "eventName": {"expression": {"type": "Literal", "value": "Early"} } },
           {"id": "Call", {{Call}} {"expression": {"type": "Literal", "value": "own-recursion"} } },
           {"id": "Beside", "type": "Elsa.Delay", "timeSpan": {"expression": {"type": "Literal", "value": "00:00:02"} } },
           {"id": "End", "type": "Elsa.End"}],
          "connections": [
           {"source": "Start", "target": "Pause"}, {"source": "Start", "target": "Join"},
           {"source": "Pause", "target": "Poll"}, {"source": "Poll", "target": "Again"},
           {"source": "Again", "sourcePort": "True", "target": "Pause"},
           {"source": "Again", "sourcePort": "False", "target": "Join"},
           {"source": "Join", "target": "Event"}, {"source": "Event", "target": "Call"},
           {"source": "Event", "target": "Beside"}, {"source": "Beside", "target": "End"}]} }
        """;

    private const string Workflow = "own-drawing";

    private const string Call = """
        "type": "Elsa.ExecuteWorkflow",
        "waitForCompletion": {"expression": {"type": "Literal", "value": true}}, "workflowDefinitionId":
        """;

    /// <summary>Publishing would find the circle if the id were a literal.</summary>
    private const string Recursion = $$"""
        {"definitionId": "own-recursion",
         "root": {"id": "Call", {{Call}} {"expression": {"type": "JavaScript", "value": "getWorkflowDefinitionId()"} } } }
        """;

    private static readonly string[] Expected = ["Poll", "Poll", "Poll", "Join", "Event"];

    public static EventKind Started { get; } =
        new(Workflow, (scene, _) => StartAsync(scene, Drawing)) { NeedsHost = true, IsOutside = true };

    public static async Task<string?> StartAsync(Scene scene, string drawing)
    {
        var definitions = scene.Host.Services.GetRequiredService<IWorkflowDefinitions>();
        await definitions.ImportAsync(Recursion);
        await definitions.ImportAsync(drawing);

        var run = await scene.Host.StartRunAsync(new(Workflow));
        await scene.Host.PublishEventAsync("Early", run);
        scene.Host.AfterWorking(seconds: 15, () => CheckAsync(scene, run));
        return $"A person starts {Workflow}, and sends its event at once.";
    }

    private static async Task CheckAsync(Scene scene, string run)
    {
        var instances = scene.Host.Services.GetRequiredService<IWorkflowInstances>();
        var journal = await instances.JournalAsync(run, new() { ActivityIds = Expected, EventNames = ["Completed"] });
        var steps = journal.Items.Select(entry => entry.ActivityId).ToList();
        var incidents = await instances.IncidentsAsync(run);
        var hasStopped = incidents is [var only] && only.ExceptionType.Contains(nameof(RunLimitException));

        if (!steps.SequenceEqual(Expected))
            scene.Break(Promise.Drawing, $"The run of {Workflow} has completed [{string.Join(", ", steps)}].");
        else if (!hasStopped)
            scene.Break(Promise.Drawing, $"The run of {Workflow} is not suspended at the limit of depth.");
        else
            scene.Story.Note($"The run of {Workflow} has joined once, taken its event, and stopped at the limit of depth.");

        await scene.Host.Services.GetRequiredService<IWorkflowRuntime>().CancelAsync(run);
    }
}
