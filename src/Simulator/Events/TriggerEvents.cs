using Masterplan.Activities.Clusters.Specs;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Runs;
using Masterplan.Simulator.Checks;

namespace Masterplan.Simulator.Events;

/// <summary>A change of the spec also lets a schedule and a finding start a team's own workflows.</summary>
internal static class TriggerEvents
{
    private const string Chore = "own-chore";
    private const string Answer = "own-answer";

    /// <summary>By then, the person's command no longer excuses a disruption in a freeze.</summary>
    private static readonly TimeSpan Lead = TimeSpan.FromHours(13);

    private const string ChoreSteps = """
        {"id": "Lock", "type": "Masterplan.AcquireDisruptionLock",
         "purpose": {"expression": {"type": "Literal", "value": "a chore"}}},
        {"id": "Drain", "type": "Masterplan.DrainNode",
         "node": {"expression": {"type": "JavaScript", "value": "getInput('Node')"}}},
        {"id": "Work", "type": "Elsa.Delay",
         "timeSpan": {"expression": {"type": "Literal", "value": "00:01:00"}}},
        {"id": "Uncordon", "type": "Masterplan.UncordonNode",
         "node": {"expression": {"type": "JavaScript", "value": "getInput('Node')"}}}
        """;

    /// <summary>The chore is due once, and in half of the histories on a frozen day.</summary>
    public static async Task<ClusterSpec> AddAsync(Scene scene, Random random, ClusterSpec spec)
    {
        if (spec.Triggers.Count > 0 || random.AnyOf(scene.Plan.Workers) is not { } worker)
            return spec;

        await PublishAsync(scene, Chore, ChoreSteps);
        await PublishAsync(scene, Answer, steps: "");
        var began = scene.Now;
        scene.Agenda.After(Lead, () => CheckAsync(scene, began));
        scene.Agenda.After(Lead + TimeSpan.FromHours(6), () => CheckAsync(scene, began));
        scene.Agenda.After(Lead + TimeSpan.FromHours(6), () => DeadlineEvents.CheckAsync(scene));
        var punctual = await DeadlineEvents.AddAsync(scene, began + Lead, spec.Maintenance.TimeZone);

        var due = TimeZoneInfo.ConvertTimeBySystemTimeZoneId(began + Lead, spec.Maintenance.TimeZone);
        var chore = new TriggerSpec
        {
            Name = "chore",
            Workflow = Chore,
            Cron = DeadlineEvents.CronOf(due, spec.Maintenance.TimeZone),
            Inputs = new Dictionary<string, string> { ["Node"] = $"{worker.PoolName}-{worker.Number}" },
        };
        var answer = new TriggerSpec { Name = "answer", Workflow = Answer, Finding = "machine", PerDay = 1 };

        var calendar = spec.Maintenance;
        if (random.Next(2) == 0)
            calendar = calendar with { Freezes = [.. calendar.Freezes, $"{due:yyyy-MM-dd}"] };

        return spec with { Triggers = [chore, answer, .. punctual], Maintenance = calendar };
    }

    /// <summary>Keeps a user's own workflow of this id. A failed run ends, and frees its node.</summary>
    private static async Task PublishAsync(Scene scene, string workflow, string steps)
    {
        var definitions = scene.Host.Services.GetRequiredService<IWorkflowDefinitions>();
        if (await definitions.FindAsync(workflow, VersionOptions.Published) is not null)
            return;

        await definitions.ImportAsync($$"""
            {"definitionId": "{{workflow}}", "options": {"incidentStrategyType": "FaultStrategy"},
             "inputs": [{"name": "Cluster", "type": "String"}, {"name": "Node", "type": "String"}],
             "root": {"id": "All", "type": "Elsa.Sequence", "activities": [{{steps}}]} }
            """);
    }

    private static async Task CheckAsync(Scene scene, DateTimeOffset since)
    {
        if (!scene.Host.IsRunning)
            return;

        var instances = scene.Host.Services.GetRequiredService<IWorkflowInstances>();
        var runs = await instances.ListAsync(new() { DefinitionIds = [Chore, Answer] });
        var counts = runs.Items.Where(run => run.CreatedAt > since).CountBy(run => run.DefinitionId);
        foreach (var (workflow, count) in counts.Where(started => started.Value > 1))
            scene.Break(Promise.Calendar, $"A trigger that allows one run of {workflow} started {count}.");
    }
}
