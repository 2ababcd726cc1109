using System.Diagnostics.CodeAnalysis;
using Masterplan.Runtime.Activities.Scheduling;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Json;
using Masterplan.Runtime.Store;

namespace Masterplan.Runtime.Execution.Triggers;

/// <summary>
/// Starts scheduled runs. The next due time and the new run are stored in one transaction, so that a crash neither loses nor doubles a run.
/// </summary>
internal sealed class Schedules(
    RuntimeStore store, StoreAvailability availability, TriggerNotifications notifications, RuntimeOptions options, TimeProvider time,
    ILogger<Schedules> log)
{
    public static readonly string[] TriggerNames = ["Elsa.Cron", "Elsa.Timer", "Elsa.StartAt"];

    private const int Batch = 250;

    /// <summary>
    /// Returns the next due time. Runs are late if they were due before <c>since</c>, the start of this host, or the end of an outage.
    /// </summary>
    public async Task<DateTimeOffset?> FireAsync(DateTimeOffset since)
    {
        while (options.FiresSchedules)
        {
            var now = time.GetUtcNow();
            await using var context = store.Read();
            var due = await store.Queries.DueTriggers(context, now, Batch).ToListAsync();
            if (due.Count == 0)
                return await store.Queries.NextDueTrigger(context);
            await Task.WhenAll(due.Select(trigger => FireAsync(trigger, now, since)));
        }

        return null;
    }

    private async Task FireAsync(TriggerRow trigger, DateTimeOffset now, DateTimeOffset since)
    {
        if (!TryPlan(trigger, FiringOf(trigger, now, since), out var planned))
            return;

        var (fired, running) = await store.WriteAsync<(PlannedFiring?, string?)>(session =>
        {
            if (Advance(session, planned, since) is not { } current)
                return default;
            var (isFired, running) = Fire(session, current);
            return (isFired ? current : null, running);
        });
        if (fired is not null)
            Notify(fired, running);
    }

    private ScheduleFiring FiringOf(TriggerRow trigger, DateTimeOffset now, DateTimeOffset since)
    {
        var due = trigger.DueAt!.Value;
        return new(due, now, IsLate: due < since || due <= availability.FailedUntil || now - due > ScheduleFiring.Grace);
    }

    /// <summary>Stores the next due time. Returns null if the trigger has fired, changed or been retracted in the meantime.</summary>
    private PlannedFiring? Advance(WriteSession session, PlannedFiring planned, DateTimeOffset since)
    {
        var trigger = planned.Trigger;
        if (session.Execute("UPDATE Triggers SET DueAt=@p2 WHERE Id=@p0 AND DueAt=@p1", trigger.Id, trigger.DueAt, planned.Next) == 0)
            return null;
        if (availability.FailedUntil <= planned.Firing.StartedAt)
            return planned;

        // This write has waited for the database. More times may have passed, and the deadline too.
        planned = Plan(trigger, FiringOf(trigger, time.GetUtcNow(), since));
        session.Execute("UPDATE Triggers SET DueAt=@p1 WHERE Id=@p0", trigger.Id, planned.Next);
        return planned;
    }

    private static (bool IsFired, string? Running) Fire(WriteSession session, PlannedFiring planned)
    {
        var trigger = planned.Trigger;
        // The time of a paused schedule passes, so that no missed run starts when it is resumed.
        if (ScheduleControl.IsPaused(session, trigger))
            return (false, null);

        if (planned.Firing.SkippedBecause is not null)
        {
            SkippedRun.Add(session, planned.Run);
            return (true, null);
        }

        if (ActivationRule.FindBlocking(session, trigger.Activation, trigger.DefinitionId, correlationId: null) is { } running)
        {
            // The id stays the same for one active run, which may be suspended for weeks.
            var overlap = planned.Firing with { SkippedBecause = ScheduleFiring.DescribeOverlap(running) };
            if (planned.HasDeadline)
                SkippedRun.Add(session, RunOf(trigger, overlap, occasion: running));
            return (true, running);
        }

        session.Add(CheckpointStatements.Of(planned.Run));
        StartQueue.Enter(session, planned.Run);
        return (true, null);
    }

    private static NewInstance RunOf(TriggerRow trigger, ScheduleFiring firing, string occasion) => InstanceFactory.Create(
        trigger,
        InstanceFactory.Hash($"{trigger.DefinitionId}|{trigger.ActivityId}|{trigger.Hash}|{occasion}"),
        correlationId: null,
        new Dictionary<string, object?> { [ScheduleFiring.InputKey] = Values.Plain(firing) },
        firing.StartedAt);

    /// <summary>After a skip, a later time that was missed too may still be within the deadline. That time is due next.</summary>
    private static PlannedFiring Plan(TriggerRow trigger, ScheduleFiring firing)
    {
        var (schedule, due, now) = (Read(trigger), firing.DueAt, firing.StartedAt);
        var handledUntil = firing.IsLate ? now : due;
        if (ScheduleFiring.FindMissedDeadline(due, now, schedule.StartingDeadline) is { } reason)
        {
            firing = firing with { SkippedBecause = reason };
            handledUntil = (now - schedule.StartingDeadline!.Value).AddTicks(-1);
        }

        var run = RunOf(trigger, firing, occasion: $"{due.UtcTicks}");
        return new(trigger, firing, run, schedule.Next(due, handledUntil), HasDeadline: schedule.StartingDeadline is not null);
    }

    private void Notify(PlannedFiring planned, string? running)
    {
        var (trigger, firing, run, next, _) = planned;
        if (firing.SkippedBecause is { } reason)
        {
            log.LogWarning("'{DefinitionId}' was due at {DueAt:u} and is skipped. {Reason}", trigger.DefinitionId, firing.DueAt, reason);
            return;
        }

        if (running is not null)
        {
            log.LogWarning(
                "'{DefinitionId}' was due at {DueAt:u} and not started, because its run '{Running}' is still under way. It is due "
                    + "again {Next}.",
                trigger.DefinitionId, firing.DueAt, running, next is null ? "never" : $"at {next:u}");
            return;
        }

        if (firing.IsLate)
            log.LogInformation(
                "'{DefinitionId}' was due at {DueAt:u}, when no host could work. Run '{InstanceId}' replaces all missed runs.",
                trigger.DefinitionId, firing.DueAt, run.Row.Id);
        notifications.Started(run.Row);
    }

    /// <summary>An invalid schedule, for example in a time zone that was uninstalled, must not stop the others.</summary>
    private bool TryPlan(TriggerRow trigger, ScheduleFiring firing, [NotNullWhen(true)] out PlannedFiring? planned)
    {
        try
        {
            planned = Plan(trigger, firing);
            return true;
        }
        catch (FormatException e)
        {
            log.LogError(
                "The schedule of '{DefinitionId}' has stopped: {Message} Fix it, then publish the definition again.", trigger.DefinitionId,
                e.Message);
            _ = store.WriteAsync(session => session.Execute("UPDATE Triggers SET DueAt=NULL WHERE Id=@p0", trigger.Id));
            planned = null;
            return false;
        }
    }

    public static ISchedule Read(TriggerRow trigger) => trigger.Name switch
    {
        "Elsa.Cron" => RuntimeJson.Deserialize<CronStimulus>(trigger.Payload!)!,
        "Elsa.Timer" => RuntimeJson.Deserialize<TimerStimulus>(trigger.Payload!)!,
        "Elsa.StartAt" => RuntimeJson.Deserialize<StartAtStimulus>(trigger.Payload!)!,
        _ => throw new FormatException($"'{trigger.Name}' is not a schedule."),
    };

    private sealed record PlannedFiring(TriggerRow Trigger, ScheduleFiring Firing, NewInstance Run, DateTimeOffset? Next, bool HasDeadline);
}
