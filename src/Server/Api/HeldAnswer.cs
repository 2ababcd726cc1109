using System.IO.Pipelines;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.WebUtilities;

namespace Masterplan.Server.Api;

/// <summary>Replaces a request's response with one that any connection can deliver. It holds at most a pipe's buffer.</summary>
internal sealed class HeldAnswer : HttpResponseFeature, IHttpRequestLifetimeFeature, IDisposable
{
    private readonly Pipe _pipe = new();
    private readonly TaskCompletionSource _started = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _abandoned = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenSource _aborted = new();
    private readonly Stack<Func<Task>> _starting = new();
    private readonly IHttpResponseFeature _first;
    private readonly StreamResponseBodyFeature _body;
    private readonly Upload _upload;

    public HeldAnswer(HttpContext context)
    {
        _first = context.Features.GetRequiredFeature<IHttpResponseFeature>();
        _body = new(new Content(this));
        context.Request.Body = _upload = new(context.Request.Body);
        Headers = new HeaderDictionary(_first.Headers.ToDictionary(StringComparer.OrdinalIgnoreCase));
        Authorization = context.Request.Headers.Authorization;
        RequestAborted = _aborted.Token;
        context.Features.Set<IHttpResponseFeature>(this);
        context.Features.Set<IHttpResponseBodyFeature>(_body);
        context.Features.Set<IHttpRequestLifetimeFeature>(this);
    }

    public string? Authorization { get; }

    public int Redirects { get; set; }

    public Task Started => _started.Task;

    public override bool HasStarted => Started.IsCompleted;

    public CancellationToken RequestAborted { get; set; }

    public override void OnStarting(Func<object, Task> callback, object state) => _starting.Push(() => callback(state));

    public override void OnCompleted(Func<object, Task> callback, object state) => _first.OnCompleted(callback, state);

    public void Abort() => _abandoned.TrySetResult();

    /// <summary>Call it before the first connection ends, since the endpoint may not have read the whole body yet.</summary>
    public Task KeepRequestAsync(CancellationToken cancellationToken) => _upload.KeepRestAsync(cancellationToken);

    public async Task ProduceAsync(Func<Task> handle)
    {
        var writing = WriteAsync(handle);
        if (await Task.WhenAny(writing, _abandoned.Task) != writing)
        {
            await _aborted.CancelAsync();
            _pipe.Writer.CancelPendingFlush();
        }

        await writing;
    }

    public async Task CopyToAsync(IHttpResponseFeature response, IHttpResponseBodyFeature body, CancellationToken cancellationToken)
    {
        response.StatusCode = StatusCode;
        foreach (var (name, values) in Headers)
            response.Headers[name] = values;

        await _pipe.Reader.CopyToAsync(body.Stream, cancellationToken);
        await _pipe.Reader.CompleteAsync();
    }

    public void Dispose()
    {
        _aborted.Dispose();
        _upload.Delete();
    }

    private async Task WriteAsync(Func<Task> handle)
    {
        Exception? cut = null;
        try
        {
            await handle();
            await _body.CompleteAsync();
        }
        catch (Exception exception) when (exception is OperationCanceledException or IOException && _abandoned.Task.IsCompleted)
        {
            // The caller has gone.
        }
        catch (Exception exception)
        {
            if (HasStarted)
                cut = new IOException("The answer is incomplete.", exception);
            else
                (StatusCode, Headers) = (StatusCodes.Status500InternalServerError, new HeaderDictionary());
            throw;
        }
        finally
        {
            await _pipe.Writer.CompleteAsync(_abandoned.Task.IsCompleted ? new IOException("The request was aborted.") : cut);
            _started.TrySetResult();
        }
    }

    private async ValueTask WriteAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken)
    {
        while (_starting.TryPop(out var callback))
            await callback();
        _started.TrySetResult();

        // As Kestrel does, it drops what nobody will read.
        if (!bytes.IsEmpty && !_abandoned.Task.IsCompleted)
            await _pipe.Writer.WriteAsync(bytes, cancellationToken);
    }

    private sealed class Content(HeldAnswer answer) : OneWayStream
    {
        public override bool CanWrite => true;

        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
            answer.WriteAsync(buffer, cancellationToken);

        public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
            WriteAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

        public override Task FlushAsync(CancellationToken cancellationToken) =>
            WriteAsync(ReadOnlyMemory<byte>.Empty, cancellationToken).AsTask();
    }

    private sealed class Upload(Stream source) : OneWayStream
    {
        private const int MostInMemory = 64 * 1024;

        private readonly SemaphoreSlim _turn = new(1);
        private FileBufferingReadStream? _rest;

        public override bool CanRead => true;

        public async Task KeepRestAsync(CancellationToken cancellationToken)
        {
            await _turn.WaitAsync(cancellationToken);
            try
            {
                if (_rest is not null)
                    return;

                _rest = new(source, MostInMemory);
                await _rest.DrainAsync(cancellationToken);
                _rest.Position = 0;
            }
            finally
            {
                _turn.Release();
            }
        }

        public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            await _turn.WaitAsync(cancellationToken);
            try
            {
                return await (_rest ?? source).ReadAsync(buffer, cancellationToken);
            }
            finally
            {
                _turn.Release();
            }
        }

        public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
            ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

        /// <summary>Not <c>Dispose</c>, which a reader may call before the request has ended.</summary>
        public void Delete() => _rest?.Dispose();
    }

    /// <summary>Like Kestrel's streams, it cannot seek, and works only asynchronously.</summary>
    private abstract class OneWayStream : Stream
    {
        public override bool CanRead => false;

        public override bool CanSeek => false;

        public override bool CanWrite => false;

        public override long Length => throw new NotSupportedException();

        public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

        public override void Flush()
        {
        }

        public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

        public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

        public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

        public override void SetLength(long value) => throw new NotSupportedException();
    }
}
