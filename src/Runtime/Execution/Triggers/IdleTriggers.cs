using Masterplan.Runtime.Activities;
using Masterplan.Runtime.Activities.Scheduling;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Json;
using Timer = Masterplan.Runtime.Activities.Scheduling.Timer;

namespace Masterplan.Runtime.Execution.Triggers;

/// <summary>Finds schedules and events that never start a run. Endpoints that get no request are refused instead.</summary>
internal static class IdleTriggers
{
    public static IEnumerable<StepWarning> Warnings(WorkflowGraph? graph, DateTimeOffset now)
    {
        var triggers = graph?.OwnNodes.Where(node => node.Activity is ITrigger && node.Activity.CanStartWorkflow).ToList() ?? [];
        foreach (var trigger in triggers)
        {
            if (ReasonOf(trigger.Activity, now) is { } reason)
                yield return new(trigger.Activity.Id, $"The trigger '{trigger.ShownName}' never starts a run: {reason}");
        }

        if (graph?.Workflow.Activation != ActivationStrategy.Singleton)
            yield break;

        var twins = triggers.GroupBy(node => OccasionOf(node.Activity)).Where(group => group.Key is not null && group.Count() > 1);
        foreach (var group in twins)
        {
            var names = string.Join("' and '", group.Select(node => node.ShownName));
            yield return new(
                group.First().Activity.Id,
                $"The triggers '{names}' fire together, but the workflow allows only one run at a time. "
                    + "Keep one trigger, and connect it to all branches.");
        }
    }

    private static string? ReasonOf(Activity trigger, DateTimeOffset now) => trigger switch
    {
        Cron cron when Literal(cron.CronExpression) is string text && new CronStimulus(text, TimeZone: null).First(now) is null =>
            $"'{text}' names a date that never comes.",
        StartAt start when TimeOf(start) <= now => $"its time {TimeOf(start):u} has passed.",
        _ => null,
    };

    /// <summary>Equal for triggers that fire at the same moments. Null if an expression decides.</summary>
    private static object? OccasionOf(Activity trigger)
    {
        var moment = trigger switch
        {
            Event waiting => Literal(waiting.EventName),
            Cron cron => Literal(cron.CronExpression),
            Timer timer => Literal(timer.Interval),
            StartAt start => TimeOf(start),
            _ => null,
        };
        return moment is null ? null : (trigger.Type, moment, (trigger as Cron)?.TimeZone.Expression?.Value);
    }

    /// <summary>The reader has refused a literal that is no time.</summary>
    private static DateTimeOffset? TimeOf(StartAt start) => Values.To<DateTimeOffset?>(Literal(start.DateTime));

    private static object? Literal(Input? input) => input?.Expression?.Type == "Literal" ? input.Expression.Value : null;
}
