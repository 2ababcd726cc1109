using Masterplan.Runtime.Authoring;

namespace Masterplan.Runtime.Execution;

/// <summary>Runs execute concurrently, or one of them alone.</summary>
internal sealed class ConcurrencyLimit(RuntimeOptions options) : IDisposable
{
    private readonly SemaphoreSlim _places = new(options.MaxConcurrency);
    private readonly SemaphoreSlim _alone = new(1);

    public void Dispose()
    {
        _places.Dispose();
        _alone.Dispose();
    }

    public async Task AcquireAsync(bool isAlone, CancellationToken stopping)
    {
        if (isAlone)
            await _alone.WaitAsync(stopping);
        for (var i = isAlone ? options.MaxConcurrency : 1; i > 0; i--)
            await _places.WaitAsync(stopping);
    }

    public void Release(bool wasAlone)
    {
        _places.Release(wasAlone ? options.MaxConcurrency : 1);
        if (wasAlone)
            _alone.Release();
    }
}
