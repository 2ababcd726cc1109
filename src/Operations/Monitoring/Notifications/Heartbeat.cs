using Masterplan.Operations.Setup;

namespace Masterplan.Operations.Monitoring.Notifications;

/// <summary>Calls an address while this server can work. Its receiver raises the alarm when the calls end.</summary>
internal sealed class Heartbeat(
    HeartbeatAddress address, ServerWatch server, NotificationSender sender, TimeProvider clock, ILogger<Heartbeat> log)
    : BackgroundService
{
    /// <summary>Receivers usually expect one call a minute, so a single lost call raises no alarm.</summary>
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(25);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(Period, clock);
        string? logged = null;
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            if (!server.IsWorking)
                continue;

            var refusal = await sender.CallAsync(address.Url, stoppingToken);
            if (refusal is not null && refusal != logged)
                log.LogError("The heartbeat to {Setting} has failed: {Refusal}.", HeartbeatAddress.Setting, refusal);
            logged = refusal;
        }
    }
}
