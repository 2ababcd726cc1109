using Masterplan.Activities.Clusters.Records;
using Masterplan.Runtime.Definitions;
using Masterplan.Simulator.Actors;
using Masterplan.Simulator.Checks;

namespace Masterplan.Simulator.Events;

/// <summary>Data is about to be lost, or is lost, without a person's command.</summary>
internal static class LossEvents
{
    public const string Workflow = "own-panic";

    public static IReadOnlyList<EventKind> All { get; } =
    [
        new("false-alarm", RaiseAlarmAsync) { NeedsHost = true, Moment = PlannedEvent.Before },
        new("snapshot-deleted", DeleteSnapshotAsync) { NeedsHost = true, Moment = PlannedEvent.Before },
    ];

    private static async Task<string?> RaiseAlarmAsync(Scene scene, Random random)
    {
        if (scene.Runs.Active.Count > 0
            || await scene.Terminal.StatusAsync() is not { Backup.Last: not null })
            return null;

        await scene.Host.Services.GetRequiredService<IWorkflowDefinitions>().ImportAsync($$"""
            {"definitionId": "{{Workflow}}", "options": {"incidentStrategyType": "FaultStrategy"},
             "root": {"id": "All", "type": "Elsa.Sequence", "activities": [
              {"id": "Alarm", "type": "Elsa.Event", "customProperties": {"canStartWorkflow": true},
               "eventName": {"expression": {"type": "Literal", "value": "{{Workflow}}"} } },
              {"id": "Restore", "type": "Masterplan.RunOperation",
               "cluster": {"expression": {"type": "Literal", "value": "{{scene.Name}}"} },
               "operation": {"expression": {"type": "Literal", "value": "{{WorkflowIds.Restore}}"} },
               "inputs": {"expression": {"type": "Literal", "value": "{\"backup\": \"latest\"}"} },
               "deadline": {"expression": {"type": "Literal", "value": "00:05:00"} } }]} }
            """);
        await scene.Host.PublishEventAsync(Workflow);

        // The check of the acknowledged writes notices a restore that does not wait.
        await Task.Delay(TimeSpan.FromMinutes(6), scene.Clock);
        const string Alarm = "A false alarm starts a team's workflow that restores the cluster.";
        if (await scene.Terminal.StatusAsync() is not { Approvals: [var question] })
            return Alarm;

        return $"{Alarm} A person runs {await scene.Terminal.TypeAsync($"approvals reject {question.Id}")}.";
    }

    private static async Task<string?> DeleteSnapshotAsync(Scene scene, Random random)
    {
        if (scene.Runs.Active.Count > 0
            || scene.Database.Snapshots.Max(StringComparer.Ordinal) is not { } name)
            return null;

        var id = scene.World.Resources().First(resource => resource.Name == name).Id;
        if (!await scene.Portal.TryAsync(api => api.BlockStorage.DeleteSnapshotAsync(id)))
            return null;

        var list = await scene.Terminal.TypeAsync($"backup {scene.Name} --list");
        if (list.Output.Contains($"{id}") && !list.Output.Contains("could not be read"))
            scene.Break(Promise.Status, $"{list} still counts the deleted snapshot '{name}'.");

        return $"A person deletes the last snapshot of PVC '{DatabaseTeam.Claim}' in the portal.";
    }
}
