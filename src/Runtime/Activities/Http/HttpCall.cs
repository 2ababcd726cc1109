using System.Net.Http.Headers;
using Masterplan.Runtime.Authoring;

namespace Masterplan.Runtime.Activities.Http;

internal sealed record HttpCall(Uri Url, string Method)
{
    public HttpBody? Body { get; init; }

    public string? Authorization { get; init; }

    /// <summary>False sends the header even if it is malformed.</summary>
    public bool ChecksAuthorization { get; init; } = true;

    public IReadOnlyDictionary<string, string> Headers { get; init; } = new Dictionary<string, string>();

    /// <summary>For messages: the constructor's URL, which has no stored secret, without user, password and query.</summary>
    public string Shown { get; } =
        Url.IsAbsoluteUri
            ? Url.GetComponents(UriComponents.SchemeAndServer | UriComponents.Path, UriFormat.UriEscaped)
            : Url.OriginalString.Split('?')[0];

    public HttpRequestMessage ToMessage()
    {
        if (!Url.IsAbsoluteUri || (Url.Scheme != Uri.UriSchemeHttp && Url.Scheme != Uri.UriSchemeHttps))
            throw new FaultException("BadUrl", "HTTP", "Request", $"'{Shown}' is not an http or https URL.");
        var message = new HttpRequestMessage(new HttpMethod(Method), Url) { Content = Body?.ToContent() };
        foreach (var (name, value) in Headers)
            if (!message.Headers.TryAddWithoutValidation(name, value))
                message.Content?.Headers.TryAddWithoutValidation(name, value);
        if (Authorization is { Length: > 0 })
            Authorize(message);
        return message;
    }

    private void Authorize(HttpRequestMessage message)
    {
        HttpHeader.Check(nameof(Authorization), Authorization!);
        if (!ChecksAuthorization)
            message.Headers.TryAddWithoutValidation("Authorization", Authorization);
        else if (AuthenticationHeaderValue.TryParse(Authorization, out var header))
            message.Headers.Authorization = header;
        else
            throw new FaultException("BadAuthorization", "HTTP", "Request",
                "The Authorization header is invalid. It consists of a scheme, a space and parameters. To send it anyway, disable its "
                    + "validation.");
    }
}

public sealed record HttpCallStrategy
{
    /// <summary>The limit for waits that a server asks for.</summary>
    public static readonly TimeSpan LongestWait = TimeSpan.FromHours(1);

    private const int MostRetries = 100;

    public required string Id { get; init; }

    public required string DisplayName { get; init; }

    public int MaxRetryAttempts { get; init; }

    public TimeSpan Delay { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>A server may ask for a longer wait.</summary>
    public TimeSpan MaxDelay { get; init; } = TimeSpan.FromSeconds(30);

    public static HttpCallStrategy None { get; } = new() { Id = "none", DisplayName = "Try once" };

    public static IReadOnlyList<HttpCallStrategy> All { get; } =
    [
        new() { Id = "http-3x", DisplayName = "Try again 3 times, within seconds", MaxRetryAttempts = 3 },
        new()
        {
            Id = "http-patient", DisplayName = "Try again 12 times, within an hour", MaxRetryAttempts = 12, Delay = TimeSpan.FromSeconds(2),
            MaxDelay = TimeSpan.FromMinutes(10),
        },
    ];

    public bool Retries(int attempt) => attempt <= Math.Min(MaxRetryAttempts, MostRetries);

    /// <summary>
    /// The wait doubles with each attempt and varies by 20 %. <c>random</c> is in [0, 1). A server may ask for a longer wait, up to
    /// <see cref="LongestWait"/>.
    /// </summary>
    public TimeSpan WaitAfter(int attempt, TimeSpan? retryAfter, double random)
    {
        var grown = Math.Min(Delay.TotalSeconds * Math.Pow(2, attempt - 1), MaxDelay.TotalSeconds) * (0.8 + (0.4 * random));
        return TimeSpan.FromSeconds(Math.Min(Math.Max(grown, retryAfter?.TotalSeconds ?? 0), LongestWait.TotalSeconds));
    }
}
