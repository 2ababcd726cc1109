using Masterplan.Runtime.Authoring;

namespace Masterplan.Runtime.Activities.Http;

internal sealed class HttpSender : IDisposable
{
    private const long LargestAnswer = 8 * 1024 * 1024;
    private readonly RuntimeOptions _options;
    private readonly TimeProvider _time;
    private readonly OutboundConnections _connections;
    private readonly HttpClient _client;
    private readonly ConcurrentDictionary<Task, bool> _sending = new();

    public HttpSender(RuntimeOptions options, TimeProvider time)
    {
        (_options, _time, _connections) = (options, time, new OutboundConnections(options.AllowPrivateAddresses));
        var handler = _connections.CreateHandler();
        handler.RequestHeaderEncodingSelector = (_, _) => Encoding.UTF8;
        handler.ResponseHeaderEncodingSelector = (_, _) => Encoding.UTF8;
        _client = new HttpClient(options.Transport(handler))
        {
            Timeout = Timeout.InfiniteTimeSpan,
            MaxResponseContentBufferSize = LargestAnswer,
        };
    }

    /// <summary>Throws if the request cannot be sent. Failures of the server are part of the result.</summary>
    public async Task<HttpReply> SendAsync(HttpCall call, ActivityExecutionContext context)
    {
        var sending = ExchangeAsync(call, context);
        _sending[sending] = true;
        try
        {
            return await sending;
        }
        finally
        {
            _sending.TryRemove(sending, out _);
        }
    }

    /// <summary>Returns when the requests that are under way have ended, or after this time.</summary>
    public async Task FinishAsync(TimeSpan longest, CancellationToken cancellationToken) =>
        await Task.WhenAll(_sending.Keys)
            .WaitAsync(longest, _time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    public void Dispose() => _client.Dispose();

    private async Task<HttpReply> ExchangeAsync(HttpCall call, ActivityExecutionContext context)
    {
        var cancellationToken = context.CancellationToken;
        using var message = call.ToMessage();
        using var limit = new CancellationTokenSource(_options.HttpTimeout, _time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            using var answer = await AskAsync(message, context, either.Token);
            return await ReadAsync(call, answer, cancellationToken);
        }
        catch (Exception e) when (e is TimeoutException || (e is OperationCanceledException && IsLate()))
        {
            return new HttpReply(null, HttpFailure.Timeout)
            {
                Summary = $"{call.Method} {call.Shown} got no response within {_options.HttpTimeout.TotalSeconds:0.###} s",
            };
        }
        catch (HttpRequestException e) when (e.InnerException is ForbiddenAddressException forbidden)
        {
            throw forbidden;
        }
        catch (HttpRequestException e) when (e.HttpRequestError == HttpRequestError.ConfigurationLimitExceeded)
        {
            throw new FaultException(
                "TooLarge", "HTTP", "Answer", $"The response to {call.Method} {call.Shown} is larger than {LargestAnswer:N0} bytes.");
        }
        catch (HttpRequestException e)
        {
            return new HttpReply(null, HttpFailure.FailedToConnect) { Summary = $"{call.Method} {call.Shown} failed: {e.Message}" };
        }

        bool IsLate() => limit.IsCancellationRequested && !cancellationToken.IsCancellationRequested;
    }

    private async Task<HttpResponseMessage> AskAsync(HttpRequestMessage message, ActivityExecutionContext context, CancellationToken token)
    {
        if (context.GetService<ICannedResponses>() is { } responses && await responses.FindAsync(context) is { } canned)
            return canned;

        _connections.Check(message.RequestUri!);
        return await _client.SendAsync(message, HttpCompletionOption.ResponseContentRead, token);
    }

    private async Task<HttpReply> ReadAsync(HttpCall call, HttpResponseMessage answer, CancellationToken cancellationToken) =>
        new((int)answer.StatusCode)
        {
            Content = await ContentAsync(answer.Content, cancellationToken),
            // Cookies are secrets, and outputs are stored.
            Headers = answer.Headers.Concat(answer.Content.Headers)
            .Where(header => !header.Key.StartsWith("Set-Cookie", StringComparison.OrdinalIgnoreCase))
            .ToDictionary(header => header.Key, header => string.Join(", ", header.Value)),
            RetryAfter = answer.Headers.RetryAfter is { } wait ? wait.Delta ?? wait.Date - _time.GetUtcNow() : null,
            Summary = $"{call.Method} {call.Shown} returned {(int)answer.StatusCode}",
        };

    /// <summary>JSON becomes data, other text stays text, and everything else becomes base64.</summary>
    private static async Task<object?> ContentAsync(HttpContent content, CancellationToken cancellationToken)
    {
        var bytes = await content.ReadAsByteArrayAsync(cancellationToken);
        if (bytes.Length == 0)
            return null;
        var type = content.Headers.ContentType?.MediaType ?? "";
        if (type == "application/json" || type == "text/json" || type.EndsWith("+json", StringComparison.Ordinal))
            try
            {
                return Json.Values.Plain(JsonNode.Parse(bytes));
            }
            catch (Exception e) when (e is JsonException or ArgumentException)
            {
                return await content.ReadAsStringAsync(cancellationToken);
            }

        var isText = type.StartsWith("text/", StringComparison.Ordinal) || type.EndsWith("xml", StringComparison.Ordinal)
            || type is "" or "application/x-www-form-urlencoded" or "application/javascript";
        return isText ? await content.ReadAsStringAsync(cancellationToken) : Convert.ToBase64String(bytes);
    }
}

/// <summary>Lets a host answer the request of a step, which is then not sent.</summary>
public interface ICannedResponses
{
    /// <summary>Null sends the request. <see cref="TimeoutException"/> and <see cref="HttpRequestException"/> mean no answer.</summary>
    Task<HttpResponseMessage?> FindAsync(ActivityExecutionContext context);
}

internal enum HttpFailure
{
    FailedToConnect,
    Timeout,
}

internal sealed record HttpReply(int? StatusCode, HttpFailure? Failure = null)
{
    public object? Content { get; init; }

    public IReadOnlyDictionary<string, string> Headers { get; init; } = new Dictionary<string, string>();

    public TimeSpan? RetryAfter { get; init; }

    public required string Summary { get; init; }

    public bool IsTransient => Failure is not null || StatusCode is 408 or 429 or >= 500;
}
