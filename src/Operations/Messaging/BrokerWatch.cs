using MassTransit;
using Masterplan.Runtime.Execution.Hosts;

namespace Masterplan.Operations.Messaging;

/// <summary>Logs each cause for which the broker cannot be used.</summary>
internal sealed class BrokerWatch(
    IBusControl bus, HostMessagePublisher publisher, BrokerFaults faults, TimeProvider time, ILogger<BrokerWatch> log) : BackgroundService
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan LogPause = TimeSpan.FromMinutes(1);

    private readonly Dictionary<string, long> _logged = [];
    private string? _reported;

    /// <summary>Null while messages are delivered.</summary>
    public string? Failure => Cause is { } cause ? $"{cause} Hosts poll the database meanwhile." : null;

    private bool IsConnected => bus.CheckHealth().Status == BusHealthStatus.Healthy;

    private string? Cause => IsConnected ? publisher.Failure : faults.Last ?? BrokerFaults.NoAnswer;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(Period, time);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            Report(Failure);

            // A broker reveals its alarm only to a publisher.
            if (IsConnected)
                publisher.Send(new HostMessage { Host = "" });
        }
    }

    private void Report(string? failure)
    {
        var line = failure ?? "The broker works again.";
        if (failure == _reported || (_logged.TryGetValue(line, out var at) && time.GetElapsedTime(at) < LogPause))
            return;

        (_reported, _logged[line]) = (failure, time.GetTimestamp());
        log.LogWarning("{Line}", line);
    }
}
