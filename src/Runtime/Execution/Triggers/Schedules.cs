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
    RuntimeStore store, TriggerNotifications notifications, RuntimeOptions options, TimeProvider time, ILogger<Schedules> log)
{
    public static readonly string[] TriggerNames = ["Elsa.Cron", "Elsa.Timer", "Elsa.StartAt"];

    private const int Batch = 250;

    // After a shorter delay, every missed run starts. After a longer one, a single run replaces all of them.
    private static readonly TimeSpan Grace = TimeSpan.FromMinutes(1);

    /// <summary>Returns the next due time. Runs that were due before <c>since</c>, the start of this host, are late.</summary>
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
        var due = trigger.DueAt!.Value;
        var isLate = due < since || now - due > Grace;
        if (!TryNext(trigger, isLate ? now : due, out var next))
            return;
        var firing = new ScheduleFiring(due, now, isLate);
        var run = InstanceFactory.Create(
            trigger,
            InstanceFactory.Hash($"{trigger.DefinitionId}|{trigger.ActivityId}|{trigger.Hash}|{due.UtcTicks}"),
            correlationId: null,
            new Dictionary<string, object?> { [ScheduleFiring.InputKey] = Values.Plain(firing) },
            now);
        var (isFired, running) = await store.WriteAsync(session => Fire(session, trigger, next, run));
        if (isFired)
            Notify(trigger, run, firing, running, next);
    }

    /// <summary>Does nothing if the trigger has fired, changed or been retracted in the meantime.</summary>
    private static (bool IsFired, string? Running) Fire(
        WriteSession session, TriggerRow trigger, DateTimeOffset? next, NewInstance run)
    {
        if (session.Execute("UPDATE Triggers SET DueAt=@p2 WHERE Id=@p0 AND DueAt=@p1", trigger.Id, trigger.DueAt, next) == 0)
            return (false, null);
        // The time of a paused schedule passes, so that no missed run starts when it is resumed.
        if (ScheduleControl.IsPaused(session, trigger))
            return (false, null);
        if (ActivationRule.FindBlocking(session, trigger.Activation, trigger.DefinitionId, correlationId: null) is { } running)
            return (true, running);
        session.Add(CheckpointStatements.Of(run));
        StartQueue.Enter(session, run);
        return (true, null);
    }

    private void Notify(TriggerRow trigger, NewInstance run, ScheduleFiring firing, string? running, DateTimeOffset? next)
    {
        if (running is not null)
        {
            log.LogWarning(
                "'{DefinitionId}' was due at {DueAt:u} and not started, because its run '{Running}' is still under way. It is due "
                    + "again {Next}.",
                trigger.DefinitionId, firing.DueAt, running, next is null ? "never" : $"at {next:u}");
            return;
        }

        if (firing.IsLate)
            log.LogWarning(
                "'{DefinitionId}' was due at {DueAt:u}, when no host was running. Run '{InstanceId}' replaces all missed runs.",
                trigger.DefinitionId, firing.DueAt, run.Row.Id);
        notifications.Started(run.Row);
    }

    /// <summary>An invalid schedule, for example in a time zone that was uninstalled, must not stop the others.</summary>
    private bool TryNext(TriggerRow trigger, DateTimeOffset now, out DateTimeOffset? next)
    {
        try
        {
            next = Read(trigger).Next(trigger.DueAt!.Value, now);
            return true;
        }
        catch (FormatException e)
        {
            log.LogError(
                "The schedule of '{DefinitionId}' has stopped: {Message} Fix it, then publish the definition again.", trigger.DefinitionId,
                e.Message);
            _ = store.WriteAsync(session => session.Execute("UPDATE Triggers SET DueAt=NULL WHERE Id=@p0", trigger.Id));
            next = null;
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
}
