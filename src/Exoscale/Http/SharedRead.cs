using System.Threading.Channels;

namespace Masterplan.Exoscale.Http;

/// <summary>Callers that arrive during a request share the next one. Each gets an answer that was requested after its own call.</summary>
internal sealed class SharedRead
{
    // Holds the last answer. A caller takes it out for the time of its request.
    private readonly Channel<(long Number, Task Answer)> _last = Channel.CreateBounded<(long, Task)>(1);
    private long _requests;

    public SharedRead() => _last.Writer.TryWrite(default);

    public async Task<T> GetAsync<T>(Func<Task<T>> request, CancellationToken cancellationToken)
    {
        var earlier = Interlocked.Read(ref _requests);
        var last = await _last.Reader.ReadAsync(cancellationToken);
        try
        {
            // Only the API's errors are shared. A cancellation concerns one caller.
            if (last.Number <= earlier
                || last.Answer is not ({ IsCompletedSuccessfully: true } or { Exception.InnerException: ExoscaleException }))
                last = (Interlocked.Increment(ref _requests), request());
            return await (Task<T>)last.Answer;
        }
        finally
        {
            _last.Writer.TryWrite(last);
        }
    }
}
