using Masterplan.Activities.Certificates.KeyRings;
using Masterplan.Activities.Clusters.Records;

namespace Masterplan.Operations.Access;

/// <summary>Holds back the replacement of the key ring while this host lacks the new key.</summary>
internal sealed class KeyRingWatch(KeyRingReplacement ring, TimeProvider clock, ILogger<KeyRingWatch> log) : BackgroundService
{
    private volatile string? _reported;

    /// <summary>Why this host cannot use its key ring. Null while it can.</summary>
    public string? Failure => _reported;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(KeyRingReplacement.ReportPeriod, clock);
        do
        {
            await ReportAsync(stoppingToken);
        }
        while (await timer.WaitForNextTickAsync(stoppingToken));
    }

    private async Task ReportAsync(CancellationToken token)
    {
        try
        {
            await ring.ReportAsync($"{Environment.MachineName}:{Environment.ProcessId}", token);
            _reported = null;
        }
        catch (SecretException outdated)
        {
            if (outdated.Message != _reported)
                log.LogError("{Message}", outdated.Message);
            _reported = outdated.Message;
        }
        catch (Exception exception) when (exception is DbException or InvalidOperationException or TimeoutException)
        {
            // The store reports its own outage.
        }
    }
}
