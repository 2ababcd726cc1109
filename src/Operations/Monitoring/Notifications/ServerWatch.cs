using Masterplan.Activities.Health.Notifications;
using Masterplan.Operations.Monitoring.Status;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Store;

namespace Masterplan.Operations.Monitoring.Notifications;

/// <summary>
/// Writes to the database at short intervals, so that even an idle server finds out that it cannot.
/// A gap between these writes is an outage.
/// </summary>
internal sealed class ServerWatch(
    ISharedStore store,
    IStoreStatus status,
    Notifier notifier,
    OutageReport report,
    ServerWatchSettings settings,
    TimeProvider clock,
    ILogger<ServerWatch> log) : BackgroundService
{
    public static readonly TimeSpan Period = TimeSpan.FromSeconds(15);

    private const string DiskCause = "server/disk";
    private const string Read = "SELECT Json FROM Documents WHERE Name=@p0";
    private const string Put = "INSERT INTO Documents (Name, Json) VALUES (@p0, @p1) ON CONFLICT (Name) DO UPDATE SET Json=excluded.Json";

    private volatile Presence? _written;
    private volatile int _lonelyWrites;
    private bool _hasJustWritten;
    private bool _mayHaveWarned = true;

    /// <summary>False also while a write hangs without an error.</summary>
    public bool IsWorking => status.Failure is null && _written is { } written && clock.GetUtcNow() - written.SeenAt < 3 * Period;

    /// <summary>Whether no other server has written between this one's last three writes.</summary>
    public bool IsAlone => _lonelyWrites >= 2;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(Period, clock);
        do
        {
            try
            {
                await CheckAsync(stoppingToken);
            }
            catch (Exception exception) when (!stoppingToken.IsCancellationRequested)
            {
                if (status.Failure is null)
                    log.LogError("The server's check of itself has failed, and is repeated: {Message}", exception.Message);
            }
        }
        while (await timer.WaitForNextTickAsync(stoppingToken));
    }

    private async Task CheckAsync(CancellationToken cancellationToken)
    {
        var ignoresGap = !settings.CountsSleep && _hasJustWritten;
        _hasJustWritten = false;
        var presence = await ChangeAsync(Mark).WaitAsync(cancellationToken);
        (_written, _hasJustWritten) = (presence, true);

        await WarnOfDiskAsync(cancellationToken);
        foreach (var outage in presence.Unreported.Where(outage => outage.Until + OutageReport.CatchUp <= presence.SeenAt))
        {
            await notifier.AnnounceAsync(await report.WriteAsync(outage, cancellationToken), cancellationToken);
            await ChangeAsync(stored => stored.Reported(outage)).WaitAsync(cancellationToken);
            await notifier.SendAsync(cancellationToken);
        }

        Presence Mark(Presence stored)
        {
            _lonelyWrites = stored.SeenAt == _written?.SeenAt ? _lonelyWrites + 1 : 0;
            return ignoresGap ? stored with { SeenAt = clock.GetUtcNow() } : stored.Seen(clock.GetUtcNow());
        }
    }

    private Task<Presence> ChangeAsync(Func<Presence, Presence> change) => store.WriteAsync(session =>
    {
        session.Exclude(Presence.Document);
        var stored = session.Scalar(Read, Presence.Document) is string json
            ? JsonSerializer.Deserialize<Presence>(json)!
            : new(clock.GetUtcNow(), []);
        var changed = change(stored);
        session.Execute(Put, Presence.Document, JsonSerializer.Serialize(changed));
        return changed;
    });

    /// <summary>The warning ends above its limit, so that a disk near the limit does not cause many messages.</summary>
    private async Task WarnOfDiskAsync(CancellationToken cancellationToken)
    {
        var disk = status.ReadDisk();
        if (disk is { IsLow: true })
        {
            var warning = new Notice("Masterplan's disk is nearly full", $"{disk.Warning} {DatabaseConditions.DiskAdvice}");
            _mayHaveWarned = true;
            await notifier.RaiseAsync(warning with { Cause = DiskCause }, cancellationToken);
            await notifier.SendAsync(cancellationToken);
        }
        else if (_mayHaveWarned && (disk is null || disk.Free > disk.Reserve * 5 / 4))
        {
            await notifier.ResolveAsync(DiskCause, cancellationToken);
            _mayHaveWarned = false;
        }
    }
}

/// <summary>A machine that sleeps has an outage. A virtual clock also sleeps, to skip times in which nothing happens.</summary>
internal sealed record ServerWatchSettings(bool CountsSleep);
