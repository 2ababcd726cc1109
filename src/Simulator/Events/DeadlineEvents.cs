using Masterplan.Activities.Clusters.Specs;
using Masterplan.Runtime.Activities.Scheduling;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Runs;
using Masterplan.Simulator.Checks;

namespace Masterplan.Simulator.Events;

/// <summary>
/// Schedules with a starting deadline, which are due while the world usually sleeps. To its host, a sleep is an outage.
/// </summary>
internal static class DeadlineEvents
{
    private const string Punctual = "own-punctual";
    private const int DeadlineMinutes = 30;

    /// <summary>The host decides a moment before it stores the run.</summary>
    private static readonly TimeSpan Tolerance = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan LongBefore = TimeSpan.FromHours(2);
    private static readonly TimeSpan ShortlyBefore = TimeSpan.FromMinutes(10);

    /// <summary>Publishes a workflow with a step Cron, and returns two triggers of the spec that start it too.</summary>
    public static async Task<TriggerSpec[]> AddAsync(Scene scene, DateTimeOffset waking, string timeZone)
    {
        await scene.Host.Services.GetRequiredService<IWorkflowDefinitions>().ImportAsync($$"""
            {"definitionId": "{{Punctual}}", "inputs": [{"name": "Cluster", "type": "String"}],
             "root": {"id": "All", "type": "Elsa.Sequence", "activities": [
               {"id": "Cron", "type": "Elsa.Cron", "customProperties": {"canStartWorkflow": true},
                "cronExpression": {"expression": {"type": "Literal", "value": "{{CronOf(waking - LongBefore, "UTC")}}"} },
                "startingDeadline": {"expression": {"type": "Literal", "value": "{{DeadlineMinutes}}m"} } }]} }
            """);

        var trigger = new TriggerSpec { Workflow = Punctual, StartingDeadlineMinutes = DeadlineMinutes };
        return
        [
            trigger with { Name = "missed", Cron = CronOf(waking - LongBefore, timeZone) },
            trigger with { Name = "late", Cron = CronOf(waking - ShortlyBefore, timeZone) },
        ];
    }

    /// <summary>An expression that is due once a year.</summary>
    public static string CronOf(DateTimeOffset time, string timeZone)
    {
        var local = TimeZoneInfo.ConvertTimeBySystemTimeZoneId(time, timeZone);
        return $"{local.Minute} {local.Hour} {local.Day} {local.Month} *";
    }

    public static async Task CheckAsync(Scene scene)
    {
        if (!scene.Host.IsRunning)
            return;

        var instances = scene.Host.Services.GetRequiredService<IWorkflowInstances>();
        var runs = await instances.ListAsync(new() { DefinitionId = Punctual, Ascending = true });
        foreach (var run in await instances.WithFiringsAsync(runs.Items, CancellationToken.None))
        {
            if (ScheduleFiring.Of(run) is not { } firing)
                continue;

            var delay = run.CreatedAt - firing.DueAt;
            var overdue = delay - TimeSpan.FromMinutes(DeadlineMinutes);
            var hasWorked = (await instances.ExecutionsAsync(run.Id)).Count > 0;
            var what = hasWorked ? "started" : "was skipped";
            var text = $"A run with a starting deadline of {DeadlineMinutes} min {what} after {delay.TotalMinutes:0} min.";
            scene.Story.Note(text);
            if (hasWorked ? overdue > Tolerance : run.FinishedAt is not null && overdue <= TimeSpan.Zero)
                scene.Break(Promise.Calendar, text);
        }
    }
}
