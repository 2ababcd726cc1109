using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Monitoring.Notifications;
using Masterplan.Operations.Setup;
using Masterplan.Rehearsal.Virtual;
using Masterplan.Runtime.Authoring;
using OpenTelemetry.Metrics;

namespace Masterplan.Server.Composition;

/// <summary>
/// The settings of a host in a virtual process.
/// Its clock and its clients come from <see cref="Surroundings"/>.
/// </summary>
internal static class VirtualHost
{
    /// <summary>Does nothing in a real process.</summary>
    public static void Adapt(IServiceCollection services, HostSetup setup)
    {
        if (VirtualProcess.Running is null)
            return;
        MemoryServer.UseIfVirtual(services, setup.Urls);
        services.AddSingleton(new Tempo { PollsRarely = true });
        services.AddSingleton(new ServerWatchSettings(CountsSleep: false));
        var options = (RuntimeOptions)services.Last(service => service.ServiceType == typeof(RuntimeOptions)).ImplementationInstance!;
        // No other process writes to the database, so polls would find nothing.
        services.AddSingleton(options with { WriteTime = TimeSpan.FromMilliseconds(1), WatchPeriod = TimeSpan.FromHours(1) });
    }

    /// <summary>The disposal of a killed host may never end, and its metrics would keep it in memory.</summary>
    public static void ReleaseAfterKill(WebApplication app)
    {
        if (VirtualProcess.Running is not { } process)
            return;

        var metrics = app.Services.GetService<MeterProvider>();
        process.AfterKill(() =>
        {
            metrics?.Dispose();
            _ = app.DisposeAsync().AsTask();
        });
    }
}
