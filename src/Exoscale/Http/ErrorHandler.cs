using System.Net;
using System.Text.Json;
using Polly;
using Polly.Timeout;

namespace Masterplan.Exoscale.Http;

/// <summary>Turns error responses and broken connections into <see cref="ExoscaleException"/>.</summary>
internal sealed class ErrorHandler(TimeProvider clock) : DelegatingHandler
{
    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        HttpResponseMessage response;
        try
        {
            response = await base.SendAsync(request, cancellationToken);
        }
        catch (Exception e) when (e is HttpRequestException or IOException)
        {
            throw Unreachable(request, e);
        }

        if (response.IsSuccessStatusCode)
            return response;
        using (response)
            throw Refusal(request, response, await response.Content.ReadAsStringAsync(cancellationToken));
    }

    private static ExoscaleException Unreachable(HttpRequestMessage request, Exception e)
    {
        var unknown = !RetryHandler.IsSafeToRepeat(request.Method) && !WasNotSent(e);
        var advice = unknown ? "It may have taken effect: check before you repeat it." : "Check the endpoint and the network.";
        return new(
            ExoscaleErrorKind.Unreachable, $"{request.Method} {request.RequestUri} got no response: {e.Message.TrimEnd('.')}. {advice}", e)
        {
            IsTransient = true,
            IsOutcomeUnknown = unknown,
        };
    }

    private static bool WasNotSent(Exception e) =>
        e is HttpRequestException
        {
            HttpRequestError: HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError
                or HttpRequestError.SecureConnectionError,
        };

    private ExoscaleException Refusal(HttpRequestMessage request, HttpResponseMessage response, string body)
    {
        var status = response.StatusCode;
        var isServer = (int)status >= 500 && status != HttpStatusCode.NotImplemented;
        var unknown = isServer && !RetryHandler.IsSafeToRepeat(request.Method);
        var text = ErrorText.Of(body);
        var advice = ClockAdvice(response) ?? ErrorText.Advice(status, unknown, text);
        return new(
            Kind(status),
            $"{request.Method} {request.RequestUri} returned {(int)status}: '{text}'.{advice}")
        {
            StatusCode = status,
            IsTransient = isServer || status is HttpStatusCode.TooManyRequests or HttpStatusCode.RequestTimeout || IsBusy(request, status),
            IsOutcomeUnknown = unknown,
            RetryAfter = RetryAfter(response),
        };
    }

    private string? ClockAdvice(HttpResponseMessage response)
    {
        if (Kind(response.StatusCode) != ExoscaleErrorKind.Credentials || response.Headers.Date is not { } date)
            return null;

        var minutes = (clock.GetUtcNow() - date).Duration().TotalMinutes;
        return minutes < 9 ? null : $" This machine's clock is {minutes:0} minutes off, which makes signatures invalid. Set the clock.";
    }

    /// <summary>Many instances attach one elastic IP. Exoscale may refuse a change of it while another is under way.</summary>
    private static bool IsBusy(HttpRequestMessage request, HttpStatusCode status) => Kind(status) == ExoscaleErrorKind.Conflict
        && request.Method == HttpMethod.Put && request.RequestUri!.AbsolutePath.Contains("/elastic-ip/", StringComparison.Ordinal);

    private TimeSpan? RetryAfter(HttpResponseMessage response) => response.Headers.RetryAfter switch
    {
        { Delta: { } delta } => delta,
        { Date: { } date } => date - clock.GetUtcNow() is { Ticks: > 0 } wait ? wait : TimeSpan.Zero,
        _ => null,
    };

    private static ExoscaleErrorKind Kind(HttpStatusCode status) => status switch
    {
        HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden => ExoscaleErrorKind.Credentials,
        HttpStatusCode.NotFound => ExoscaleErrorKind.NotFound,
        HttpStatusCode.Conflict or HttpStatusCode.PreconditionFailed => ExoscaleErrorKind.Conflict,
        HttpStatusCode.TooManyRequests => ExoscaleErrorKind.TooManyRequests,
        >= HttpStatusCode.InternalServerError => ExoscaleErrorKind.Server,
        >= HttpStatusCode.BadRequest => ExoscaleErrorKind.Refused,
        _ => ExoscaleErrorKind.Answer,
    };
}

/// <summary>Sends one attempt and reads the whole response, so that a connection that breaks halfway counts as a fault of this
/// attempt.</summary>
internal sealed class ParseHandler(TimeSpan timeout, TimeProvider clock) : DelegatingHandler
{
    private readonly ResiliencePipeline _limit = new ResiliencePipelineBuilder { TimeProvider = clock }.AddTimeout(timeout).Build();

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        // SocketsHttpHandler resends a request without content if its pooled connection was closed. Changes must not be sent twice.
        if (!RetryHandler.IsSafeToRepeat(request.Method))
            request.Content ??= new ByteArrayContent([]);

        try
        {
            return await _limit.ExecuteAsync(ReadAsync, request, cancellationToken);
        }
        catch (TimeoutRejectedException e)
        {
            throw new HttpRequestException(HttpRequestError.Unknown, $"timed out after {timeout}", e);
        }
    }

    private async ValueTask<HttpResponseMessage> ReadAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var response = await base.SendAsync(request, cancellationToken);
        await response.Content.LoadIntoBufferAsync(cancellationToken);
        return response;
    }
}

/// <summary>Finds the message in an error response. The API has five formats: message, message with errors, error, RFC 9457 and plain
/// text.</summary>
internal static class ErrorText
{
    private const int Longest = 500;

    internal static string Of(string body)
    {
        var text = FromJson(body) ?? body.Trim();
        if (text.Length == 0)
            return "no message";
        return text.Length <= Longest ? text : $"{text[..Longest]}…";
    }

    /// <summary>The API does not document its response to an exceeded quota, so this checks for the word.</summary>
    internal static string Advice(HttpStatusCode status, bool unknown, string text) => status switch
    {
        HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden =>
            " Check the API key, its secret, its role's permissions, and whether the resource is protected.",
        HttpStatusCode.TooManyRequests => " Try again later.",
        _ when text.Contains("quota", StringComparison.OrdinalIgnoreCase) =>
            " Ask Exoscale to raise the quota, or delete unused resources.",
        _ when unknown => " It may have taken effect: check before you repeat it.",
        _ => "",
    };

    private static string? FromJson(string body)
    {
        try
        {
            using var document = JsonDocument.Parse(body);
            var root = document.RootElement;
            if (root.ValueKind != JsonValueKind.Object)
                return null;
            var head = Text(root, "message") ?? Text(root, "error") ?? Text(root, "detail") ?? Text(root, "title");
            var details = root.TryGetProperty("errors", out var errors) && errors.ValueKind == JsonValueKind.Array
                ? errors.EnumerateArray().Select(
                    e => e.ValueKind == JsonValueKind.String ? e.GetString() : Text(e, "message") ?? Text(e, "detail"))
                : [];
            var parts = details.Prepend(head).Where(p => !string.IsNullOrEmpty(p)).Distinct().ToList();
            return parts.Count == 0 ? null : string.Join("; ", parts);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private static string? Text(JsonElement element, string name) =>
        element.ValueKind == JsonValueKind.Object && element.TryGetProperty(name, out var value) && value.ValueKind == JsonValueKind.String
            ? value.GetString()
            : null;
}
