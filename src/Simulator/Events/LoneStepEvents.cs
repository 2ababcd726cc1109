using Masterplan.Activities.Clusters.Records;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Runs;
using Masterplan.Simulator.Checks;

namespace Masterplan.Simulator.Events;

/// <summary>People draw one step that would break the cluster without the steps around it. It must change nothing.</summary>
internal static class LoneStepEvents
{
    private const string Workflow = "own-lone-step";

    private static readonly string[] Steps =
    [
        """ "type": "Masterplan.RestoreEtcd" """,
        $""" "type": "Masterplan.DrainAndUpgradeNode", "node": {Literal("master-1")}, "targetVersion": {Literal("v1.99.0")} """,
    ];

    public static EventKind Started { get; } = new(Workflow, StartAsync) { NeedsHost = true, IsOutside = true };

    private static string Literal(string value) => $$"""{"expression": {"type": "Literal", "value": "{{value}}"} }""";

    private static async Task<string?> StartAsync(Scene scene, Random random)
    {
        var drawing = $$"""
            {"definitionId": "{{Workflow}}", "inputs": [{"name": "Cluster", "type": "String"}],
             "root": {"id": "Step", "deadline": {{Literal("00:01:00")}}, {{Steps[random.Next(Steps.Length)]}} } }
            """;
        await scene.Host.Services.GetRequiredService<IWorkflowDefinitions>().ImportAsync(drawing);
        var typed = await scene.Terminal.TypeAsync($"run {Workflow} {scene.Name}");
        if (typed.Run is { } run)
            Watch(scene, run);
        return $"A person runs {typed}.";
    }

    private static void Watch(Scene scene, string id) => scene.Host.AfterWorking(seconds: 15, async () =>
    {
        var run = await scene.Host.Services.GetRequiredService<IWorkflowInstances>().FindAsync(id);
        if (run is { FinishedAt: null })
        {
            if (run.IncidentCount > 0)
                await scene.Terminal.TypeAsync($"runs cancel {id}");
            Watch(scene, id);
            return;
        }

        var changes = await scene.Host.Services.GetRequiredService<ChangeLog>().ListAsync(id);
        if (changes.Count == 0)
            scene.Story.Note($"The run of {Workflow} has changed nothing.");
        else
            scene.Break(Promise.Drawing, $"A step that lacks the steps around it has made a change: {changes[0]}");
    });
}
