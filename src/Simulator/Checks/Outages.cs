using Masterplan.Activities.Health.Notifications;
using Masterplan.Operations.Monitoring.Notifications;

namespace Masterplan.Simulator.Checks;

/// <summary>A server that was down says so when it is back.</summary>
internal static class Outages
{
    private const int SecondsUntilReported = 100;
    private static readonly TimeSpan Shortest = TimeSpan.FromMinutes(5);

    /// <summary>Call this when the host has started again.</summary>
    public static void ExpectReport(Scene scene, TimeSpan downtime)
    {
        var (started, process) = (scene.Now, scene.Host.Services);
        if (downtime < Shortest || !process.GetRequiredService<Notifier>().HasChannels)
            return;

        scene.Host.AfterWorking(SecondsUntilReported, () =>
        {
            var isUndisturbed = scene.Host.Services == process;
            var recent = scene.Internet.Inbox.Where(notice => notice.At >= started);
            if (isUndisturbed && !recent.Any(notice => notice.Subject.StartsWith(OutageReport.Subject, StringComparison.Ordinal)))
                scene.Break(Promise.Outage, $"The host was down until {started:HH:mm}, and no notification says so.");

            return Task.CompletedTask;
        });
    }
}
