using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Runs;
using Masterplan.Simulator.Checks;

namespace Masterplan.Simulator.Events;

/// <summary>
/// People drain workers in the body of 'Always', until a failure or a time limit ends it. Their clean-up has a typo, which they correct.
/// </summary>
internal static class FailureEvents
{
    public const string Drawing = $$"""
        {"definitionId": "{{Workflow}}", "inputs": [{"name": "Cluster", "type": "String"}],
         "root": {"id": "Flow", "type": "Elsa.Flowchart",
          "activities": [
           {"id": "Always", "type": "Masterplan.Always", "timeLimit": {"expression": {"type": "Literal", "value": "90s"} },
            "body": {"id": "Each", "type": "Masterplan.ForEachNode",
             "body": {"id": "Work", "type": "Masterplan.RunCommand", "command": {"expression": {"type": "Literal", "value": "false"} } } },
            "cleanUp": {"id": "Steps", "type": "Elsa.Sequence", "activities": [
             {"id": "Undo", "type": "Elsa.Start"},
             {"id": "Report", "type": "Elsa.RunJavaScript", "script": {"expression": {"type": "Literal", "value": "typo()"} } }]} },
           {"id": "Handled", "type": "Elsa.End"}],
          "connections": [
           {"source": "Always", "sourcePort": "Failed", "target": "Handled"},
           {"source": "Always", "sourcePort": "Timed out", "target": "Handled"}]} }
        """;

    private const string Workflow = "own-clean-up";

    public static EventKind Started { get; } =
        new(Workflow, (scene, random) => StartAsync(scene, Vary(random)))
        {
            NeedsHost = true,
            IsOutside = true,
        };

    public static async Task<string?> StartAsync(Scene scene, string drawing)
    {
        await Get<IWorkflowDefinitions>(scene).ImportAsync(drawing);
        var request = new StartRequest(Workflow) { Input = { ["Cluster"] = scene.Name }, CorrelationId = scene.Name };
        string run;
        try
        {
            run = await scene.Host.StartRunAsync(request);
        }
        catch (MasterplanException refusal) when (refusal is OldRecordsException or SecretException)
        {
            return $"A person starts {Workflow}, and is refused: {refusal.Message}";
        }

        scene.Terminal.Announce(new(["run", Workflow, scene.Name], Workflow, ExitCode: 0) { Run = run });
        Watch(scene, run, correction: drawing.Replace("typo()", $"'{run}'"));
        return $"A person starts {Workflow}.";
    }

    private static string Vary(Random random)
    {
        const string FailRun = """ "Masterplan.FailRun", "message": {"expression": {"type": "Literal", "value": "It has failed."} } """;
        var drawing = Drawing.Replace("false", random.OneOf(["false", "sleep 300"]));
        return random.Next(3) == 2 ? drawing.Replace("\"Elsa.End\"", FailRun) : drawing;
    }

    private static T Get<T>(Scene scene)
        where T : notnull => scene.Host.Services.GetRequiredService<T>();

    private static void Watch(Scene scene, string id, string correction) => scene.Host.AfterWorking(seconds: 15, async () =>
    {
        var instances = Get<IWorkflowInstances>(scene);
        if (await instances.GetAsync(id) is { FinishedAt: not null } run)
        {
            Check(scene, (await instances.JournalAsync(id, new() { ActivityIds = ["Always", "Undo", "Report"] })).Items);
            CheckResult(scene, run, (await instances.JournalAsync(id, new() { ActivityIds = ["Handled"] })).Items);
            return;
        }

        if (await instances.IncidentsAsync(id) is [{ ActivityId: "Report" }])
        {
            await Get<IWorkflowDefinitions>(scene).ImportAsync(correction);
            await scene.Terminal.TypeAsync($"runs retry {id} --latest");
        }

        Watch(scene, id, correction);
    });

    private static void CheckResult(Scene scene, WorkflowInstance run, IReadOnlyList<JournalEntry> ofPathForFailure)
    {
        if (run.SubStatus != WorkflowSubStatus.Finished || ofPathForFailure is not [var handling, ..])
            return;

        if (handling.ActivityType != "Elsa.End")
            scene.Break(Promise.Success, $"The run of {Workflow} has succeeded after 'Fail run'.");
        else if (run.HandledFailure is null)
            scene.Break(Promise.Success, $"The run of {Workflow} has succeeded, and hides its failure.");
    }

    private static void Check(Scene scene, IReadOnlyList<JournalEntry> journal)
    {
        var hasBegun = journal.Any(entry => entry is { ActivityId: "Always", EventName: "Started" });
        var wasForced = journal.Any(entry => entry.Message?.Contains("without the clean-up") == true);
        if (!hasBegun || wasForced)
            return;

        var done = journal.Where(entry => entry is { ActivityId: not "Always", EventName: "Completed" }).Select(entry => entry.ActivityId);
        if (done.SequenceEqual(["Undo", "Report"]))
            scene.Story.Note($"The run of {Workflow} has cleaned up once.");
        else
            scene.Break(Promise.Drawing, $"The clean-up of {Workflow} has completed [{string.Join(", ", done)}].");
    }
}
