using Masterplan.Exoscale;
using Masterplan.Rehearsal.Kubernetes.Api;
using Masterplan.Rehearsal.Latencies;

namespace Masterplan.Rehearsal.Kubernetes.Controllers;

/// <summary>Combines changes into one pass, and does nothing without changes.</summary>
internal sealed class ReconcileLoop(Pace pace, Func<int> nodes, Func<Task> pass)
{
    /// <summary>A pass reads all objects. After a long one, the loop waits for more changes.</summary>
    private const int RestsPerPass = 4;

    private static readonly TimeSpan ShortestRest = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan LongestRestPerNode = TimeSpan.FromMilliseconds(2);

    private int _state;
    private TimeSpan _lastPass;
    private string? _lastFailure;

    public ReconcileLoop(Pace pace, Func<int> nodes, Action pass)
        : this(pace, nodes, () =>
        {
            pass();
            return Task.CompletedTask;
        })
    {
    }

    public bool IsOn { get; set; }

    public void Wake()
    {
        if (IsOn && Interlocked.Exchange(ref _state, 2) == 0)
            _ = Run();
    }

    private TimeSpan Rest()
    {
        TimeSpan[] ofLoad = [_lastPass * RestsPerPass, LongestRestPerNode * nodes()];
        TimeSpan[] rests = [ShortestRest, pace.ToReal(TimeSpan.FromSeconds(0.5)), ofLoad.Min()];
        return rests.Max();
    }

    private async Task Run()
    {
        do
        {
            Volatile.Write(ref _state, 2);
            await Task.Delay(Rest(), pace.Clock);
            Interlocked.Exchange(ref _state, 1);
            try
            {
                var began = pace.Clock.GetTimestamp();
                if (IsOn)
                    await pass();
                _lastPass = pace.Clock.GetElapsedTime(began);
            }
            catch (ApiException)
            {
                // An object changed during the pass, and that change has already woken the next one.
            }
            catch (Exception failure)
            {
                // The store may be down, for example during an election, and then no event starts the next pass.
                await ReportAsync(failure);
                Interlocked.Exchange(ref _state, 2);
            }
        }
        while (Interlocked.CompareExchange(ref _state, 0, 1) != 1);
    }

    /// <summary>An outage of the cloud is a staged fault, and no news.</summary>
    private async Task ReportAsync(Exception failure)
    {
        if (failure is ExoscaleException { IsTransient: true } || failure.Message == _lastFailure)
            return;

        _lastFailure = failure.Message;
        await Console.Error.WriteLineAsync($"A simulated controller failed and will retry: {failure.Message}");
    }
}
