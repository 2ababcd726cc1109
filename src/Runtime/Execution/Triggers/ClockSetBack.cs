using Masterplan.Runtime.Store;

namespace Masterplan.Runtime.Execution.Triggers;

/// <summary>Reschedules waits after the clock was set back. Otherwise they would take longer by the same amount.</summary>
internal sealed class ClockSetBack(RuntimeStore store, ILogger<ClockSetBack> log)
{
    /// <summary>Ignores small differences between hosts and corrections by a time server.</summary>
    private static readonly TimeSpan Tolerance = TimeSpan.FromMinutes(1);

    /// <summary>These wait for a point in time, not for a duration.</summary>
    private static readonly string[] OfCalendar = ["Elsa.Cron", "Elsa.StartAt"];
    private DateTimeOffset latest = DateTimeOffset.MaxValue;

    public async Task CheckAsync(RuntimeDbContext context, DateTimeOffset now)
    {
        // The first check also covers changes while no host was running.
        var isSetBack = now < latest - Tolerance;
        latest = now;
        if (!isSetBack)
            return;
        var future = now + Tolerance;
        var waits = await context.Bookmarks.AsNoTracking()
            .Where(bookmark => bookmark.DueAt != null && bookmark.CreatedAt > future && !OfCalendar.Contains(bookmark.Name)).ToListAsync();
        if (waits.Count == 0)
            return;
        await store.WriteAsync(session =>
        {
            foreach (var wait in waits)
                session.Execute(
                    "UPDATE Bookmarks SET CreatedAt=@p0, DueAt=@p1 WHERE Id=@p2", now, now + (wait.DueAt!.Value - wait.CreatedAt), wait.Id);
        });
        log.LogWarning(
            "The clock was set back by at least {Minutes} minutes. {Count} waits were restarted with their full duration.",
            (int)(waits.Min(wait => wait.CreatedAt) - now).TotalMinutes, waits.Count);
    }
}
