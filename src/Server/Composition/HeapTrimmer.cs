namespace Masterplan.Server.Composition;

/// <summary>
/// Returns memory to the system when the heap has outgrown its contents. On a machine with memory to spare,
/// .NET keeps the garbage of a large run, so the heap of a bootstrap of 100 nodes would reach three times its live size.
/// </summary>
internal sealed class HeapTrimmer : BackgroundService
{
    /// <summary>A smaller heap is not worth the pause of a collection.</summary>
    private const long SmallestLimit = 80 * 1024 * 1024;

    private const double Growth = 1.25;
    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(100);

    private static long Committed => GC.GetGCMemoryInfo().TotalCommittedBytes;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var limit = SmallestLimit;
        using var timer = new PeriodicTimer(Period, TimeProvider.System);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            if (Committed <= limit)
                continue;

            GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
            limit = Math.Max(SmallestLimit, (long)(Committed * Growth));
        }
    }
}
