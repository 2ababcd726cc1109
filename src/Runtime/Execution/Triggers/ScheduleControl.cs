using Masterplan.Runtime.Activities.Scheduling;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Store;

namespace Masterplan.Runtime.Execution.Triggers;

/// <summary>The schedules that start published workflows.</summary>
public interface IScheduleControl
{
    Task<IReadOnlyList<WorkflowSchedule>> ListAsync(CancellationToken cancellationToken = default);

    /// <summary>A paused schedule starts no run. The runs that it has missed are not made up for.</summary>
    Task SetPausedAsync(WorkflowSchedule schedule, bool isPaused);
}

/// <summary><c>rule</c> is a cron expression with its time zone, an interval or a time.</summary>
public sealed record WorkflowSchedule(string DefinitionId, string VersionId, string ActivityId, string Rule)
{
    public string? WorkflowName { get; init; }

    public string? StepName { get; init; }

    /// <summary>Null if it will not be due again.</summary>
    public DateTimeOffset? DueAt { get; init; }

    public DateTimeOffset? PausedAt { get; init; }

    public string? LastRun { get; init; }

    /// <summary>How late a run may start. Null allows any delay.</summary>
    public TimeSpan? StartingDeadline => Times?.StartingDeadline;

    internal ISchedule? Times { get; init; }

    /// <summary>The time that follows one of the schedule's times. Null after the last one.</summary>
    public DateTimeOffset? After(DateTimeOffset due) => Times?.Next(due, due);
}

internal sealed class ScheduleControl(RuntimeStore store, TimeProvider time) : IScheduleControl
{
    private const string OfTrigger = "FROM PausedSchedules WHERE DefinitionId=@p0 AND ActivityId=@p1";

    public static bool IsPaused(WriteSession session, TriggerRow trigger) =>
        session.Scalar($"SELECT 1 {OfTrigger}", trigger.DefinitionId, trigger.ActivityId) is not null;

    public async Task<IReadOnlyList<WorkflowSchedule>> ListAsync(CancellationToken cancellationToken = default)
    {
        await using var context = store.Read();
        var query =
            from trigger in context.Triggers.AsNoTracking()
            where Schedules.TriggerNames.Contains(trigger.Name)
            orderby trigger.DefinitionId, trigger.ActivityId
            select new
            {
                Trigger = trigger,
                Name = context.Definitions.Where(one => one.Id == trigger.DefinitionVersionId).Select(one => one.Name).FirstOrDefault(),
                LastRun = context.Instances
                    .Where(run => run.DefinitionId == trigger.DefinitionId && run.TriggerActivityId == trigger.ActivityId)
                    .OrderByDescending(run => run.CreatedAt).Select(run => run.Id).FirstOrDefault(),
            };
        var rows = await query.ToListAsync(cancellationToken);
        var paused = await context.PausedSchedules.AsNoTracking()
            .ToDictionaryAsync(row => (row.DefinitionId, row.ActivityId), cancellationToken);
        return rows.ConvertAll(row => Describe(row.Trigger) with
        {
            WorkflowName = row.Name,
            LastRun = row.LastRun,
            PausedAt = paused.GetValueOrDefault((row.Trigger.DefinitionId, row.Trigger.ActivityId))?.PausedAt,
        });
    }

    public Task SetPausedAsync(WorkflowSchedule schedule, bool isPaused)
    {
        const string Pause =
            "INSERT INTO PausedSchedules (DefinitionId, ActivityId, PausedAt) VALUES (@p0, @p1, @p2) ON CONFLICT DO NOTHING";
        var now = time.GetUtcNow();
        return store.WriteAsync(session => isPaused
            ? session.Execute(Pause, schedule.DefinitionId, schedule.ActivityId, now)
            : session.Execute($"DELETE {OfTrigger}", schedule.DefinitionId, schedule.ActivityId));
    }

    private static WorkflowSchedule Describe(TriggerRow trigger)
    {
        var times = Schedules.Read(trigger);
        var rule = times switch
        {
            CronStimulus cron when string.IsNullOrWhiteSpace(cron.TimeZone) => $"{cron.CronExpression} UTC",
            CronStimulus cron => $"{cron.CronExpression} {cron.TimeZone}",
            TimerStimulus timer => $"every {timer.Interval}",
            var once => $"once at {((StartAtStimulus)once).DateTime:u}",
        };
        return new(trigger.DefinitionId, trigger.DefinitionVersionId, trigger.ActivityId, rule) { DueAt = trigger.DueAt, Times = times };
    }
}
