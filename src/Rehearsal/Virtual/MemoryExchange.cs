using System.Diagnostics.CodeAnalysis;
using System.IO.Pipelines;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Http.Features;

namespace Masterplan.Rehearsal.Virtual;

/// <summary>One request with its answer, which may be a stream without an end.</summary>
[SuppressMessage("Design", "CA1001", Justification = "The token's source has no timer, and the server may use it at any time.")]
internal sealed class MemoryExchange(
    VirtualProcess client, MemoryListener listener, HttpRequestMessage request, byte[] body, X509Certificate2? certificate)
    : HttpResponseFeature, IHttpRequestLifetimeFeature, IHttpRequestBodyDetectionFeature
{
    private readonly Pipe _content = new(new(pauseWriterThreshold: 0, useSynchronizationContext: false));
    private readonly TaskCompletionSource<bool> _headers = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenSource _aborted = new();
    private readonly Stack<(Func<object, Task> Act, object State)> _onStarting = new();
    private readonly Stack<(Func<object, Task> Act, object State)> _onCompleted = new();
    private bool _isOver;

    public VirtualProcess Client => client;

    public MemoryListener Listener => listener;

    public bool CanHaveBody => body.Length > 0;

    public override bool HasStarted => _headers.Task.IsCompleted;

    public CancellationToken RequestAborted
    {
        get => field.CanBeCanceled ? field : _aborted.Token;
        set;
    }

    public async Task<HttpResponseMessage> RunAsync(CancellationToken cancellationToken)
    {
        client.Network.Begin(this);
        _ = ServeAsync();
        await using var giveUp = cancellationToken.Register(Abort);
        var isAnswered = await _headers.Task;
        await Task.Delay(MemoryNetwork.Latency, client.Clock, cancellationToken);
        return isAnswered ? Answer()
            : throw new HttpRequestException(HttpRequestError.ResponseEnded, "An error occurred while sending the request.", Reset());
    }

    public override void OnStarting(Func<object, Task> callback, object state) => _onStarting.Push((callback, state));

    public override void OnCompleted(Func<object, Task> callback, object state) => _onCompleted.Push((callback, state));

    public void Abort()
    {
        if (!End(Reset()))
            return;
        _headers.TrySetResult(false);
        if (listener.Owner is not { IsKilled: true })
            _ = _aborted.CancelAsync();
    }

    private static HttpIOException Reset() => new(HttpRequestError.ResponseEnded, "The response ended prematurely.");

    private static async Task RunAllAsync(Stack<(Func<object, Task> Act, object State)> callbacks)
    {
        while (callbacks.TryPop(out var callback))
            await callback.Act(callback.State);
    }

    private bool End(Exception? fault)
    {
        if (_isOver)
            return false;
        _isOver = true;
        client.Network.End(this);
        _content.Writer.Complete(fault);
        return true;
    }

    private async Task ServeAsync()
    {
        var output = new StreamResponseBodyFeature(new Output(this));
        try
        {
            var features = Features(output);
            await client.Network.InTransit(request);
            await listener.ServeAsync(features);
            await output.CompleteAsync();
        }
        catch (Exception) when (HasStarted)
        {
            Abort();
        }
        catch (Exception)
        {
            (StatusCode, Headers) = (StatusCodes.Status500InternalServerError, new HeaderDictionary());
        }

        await StartAsync();
        End(fault: null);
        await RunAllAsync(_onCompleted);
    }

    private async Task StartAsync()
    {
        await RunAllAsync(_onStarting);
        _headers.TrySetResult(true);
    }

    private FeatureCollection Features(IHttpResponseBodyFeature output)
    {
        var features = new FeatureCollection();
        features.Set<IHttpRequestFeature>(Request());
        features.Set<IHttpRequestBodyDetectionFeature>(this);
        features.Set<IHttpRequestLifetimeFeature>(this);
        features.Set<IHttpResponseFeature>(this);
        features.Set(output);
        features.Set<ITlsConnectionFeature>(new TlsConnectionFeature { ClientCertificate = certificate });
        features.Set(listener);
        if (!listener.IsSocketFile)
        {
            features.Set<IHttpConnectionFeature>(new HttpConnectionFeature
            {
                RemoteIpAddress = IPAddress.Loopback, LocalIpAddress = IPAddress.Loopback, LocalPort = request.RequestUri!.Port,
            });
        }

        return features;
    }

    private HttpRequestFeature Request()
    {
        var url = request.RequestUri!;
        IHeaderDictionary headers = new HeaderDictionary();
        foreach (var (name, values) in request.Headers.NonValidated.Concat(request.Content?.Headers.NonValidated ?? default))
            headers[name] = values.ToString();
        headers.Host = request.Headers.Host ?? url.Authority;
        headers.ContentLength = request.Content is null ? null : body.Length;
        return new()
        {
            Protocol = HttpProtocol.Http11, Scheme = url.Scheme, Method = request.Method.Method,
            Path = PathString.FromUriComponent(url.AbsolutePath).Value!, QueryString = url.Query, RawTarget = url.PathAndQuery,
            Headers = headers, Body = new MemoryStream(body, writable: false),
        };
    }

    private HttpResponseMessage Answer()
    {
        var answer = new HttpResponseMessage((HttpStatusCode)StatusCode) { RequestMessage = request, Content = new Input(this) };
        foreach (var (name, values) in Headers)
        {
            if (!answer.Headers.TryAddWithoutValidation(name, values.AsEnumerable()))
                answer.Content.Headers.TryAddWithoutValidation(name, values.AsEnumerable());
        }

        return answer;
    }

    /// <summary>A client that drops the answer closes the connection.</summary>
    private sealed class Input(MemoryExchange exchange) : StreamContent(exchange._content.Reader.AsStream())
    {
        protected override void Dispose(bool disposing)
        {
            exchange.Abort();
            base.Dispose(disposing);
        }
    }

    /// <summary>Sends the headers with the first bytes. As a web server does, it drops what a client no longer reads.</summary>
    private sealed class Output(MemoryExchange exchange) : Stream
    {
        public override bool CanRead => false;

        public override bool CanSeek => false;

        public override bool CanWrite => true;

        public override long Length => throw new NotSupportedException();

        public override long Position
        {
            get => throw new NotSupportedException();
            set => throw new NotSupportedException();
        }

        public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            await exchange.StartAsync();
            if (!exchange._isOver)
                await exchange._content.Writer.WriteAsync(buffer, cancellationToken);
        }

        public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
            WriteAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

        public override Task FlushAsync(CancellationToken cancellationToken) => exchange.StartAsync();

        public override void Flush() => throw new NotSupportedException();

        public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

        public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

        public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

        public override void SetLength(long value) => throw new NotSupportedException();
    }
}
